# Password reset by email.
forgotten-link = Forgot your password?
forgotten-title = Forgot your password?
forgotten-text = Say which account is yours. You get an email with a link, by which you choose a new password.
forgotten-submit = Send me the link
forgotten-expired = This form had expired. Please send it once more.
forgotten-sent-title = Look into your mailbox
forgotten-sent = If there is such an account, an email is on its way to its email address. The link in it works once, within an hour.
forgotten-none = Has nothing come after some minutes? Look in your spam folder, too, and then ask { $contact }.
forgotten-none-general = Has nothing come after some minutes? Look in your spam folder, too, and then ask an administrator of { $organisation }.
forgotten-again = Get a new link
