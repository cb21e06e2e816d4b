# Password reset by email.
forgotten-link = Forgot your password?
forgotten-title = Forgot your password?
forgotten-text = Enter your username or email address, and we will email you a link to choose a new password.
forgotten-submit = Send me the link
forgotten-expired = This form has expired. Please send it again.
forgotten-sent-title = Check your email
forgotten-sent = If there is such an account, an email is on its way. The link in it works once and expires in an hour.
forgotten-none = No email after a few minutes? Check your spam folder, and then ask { $contact }.
forgotten-none-general = No email after a few minutes? Check your spam folder, and then ask an administrator of { $organisation }.
forgotten-again = Get a new link
