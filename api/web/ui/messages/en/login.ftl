# The sign-in and sign-out pages.
login-title = Sign in
login-for = to continue to { $client }
login-username = Username or email address
login-password = Password
login-submit = Sign in
login-or-password = or with a password
login-or-provider = or with your institution
login-rejected = The username or password is incorrect, or the account cannot be used.
login-signed-out = You are signed out.
login-password-set-step = Your password is set. Complete this step to continue signing in.
login-restart = Back to sign-in
login-password-set = Your password is set. You can sign in with it now.
login-again = Please sign in again before you change how you sign in.
login-over = Your sign-in has expired. Please start again.
login-need-username = Enter your username or email address.
login-need-password = Enter your password.
login-forgot = Forgot your password? Ask { $contact } for a link.
login-forgot-general = Forgot your password? Ask an administrator of { $organisation } for a link.
login-no-account = No account yet?
login-register = Register

login-choose-title = Choose your own password
login-choose-text = The password of the account { $user } at { $organisation } is temporary. Choose a new one to continue.

logout-title = Sign out
logout-ask = Do you want to sign out of { $organisation }?
logout-from = { $client } asks to sign you out.
logout-redirect-rejected = You will not return to the application afterwards, because its return address (post_logout_redirect_uri) was rejected. Please tell its operators.
logout-submit = Sign out
logout-stay = Stay signed in
login-organisation = Continue with my organisation
login-organisation-hint = For this, enter only your email address.
login-no-organisation = Enter your email address at a connected organisation.
