# Password reset by email.
forgotten-link = Forgot your password?
forgotten-title = Forgot your password?
forgotten-text = Say which account is yours. You get a mail with a link, by which you choose a new password.
forgotten-submit = Send me the link
forgotten-expired = This form had expired. Please send it once more.
forgotten-sent-title = Look into your mailbox
forgotten-sent = If there is such an account, a mail is on its way to its e-mail address. The link in it works once, within an hour.
forgotten-none = Has nothing come after some minutes? Look among the unwanted mails, too, and then ask { $contact }.
forgotten-none-general = Has nothing come after some minutes? Look among the unwanted mails, too, and then ask an administrator of { $organisation }.
forgotten-again = Get a new link
