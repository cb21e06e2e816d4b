# Password reset by email.
forgotten-link = Passwort vergessen?
forgotten-title = Passwort vergessen?
forgotten-text = Sagen Sie, welches Konto Ihres ist. Sie bekommen eine Mail mit einem Link, über den Sie ein neues Passwort wählen.
forgotten-submit = Link schicken
forgotten-expired = Dieses Formular war abgelaufen. Bitte schicken Sie es noch einmal ab.
forgotten-sent-title = Sehen Sie in Ihr Postfach
forgotten-sent = Wenn es dieses Konto gibt, ist eine Mail an seine E-Mail-Adresse unterwegs. Der Link darin gilt einmal und eine Stunde lang.
forgotten-none = Ist nach einigen Minuten nichts gekommen? Sehen Sie auch bei den unerwünschten Mails nach, und fragen Sie dann { $contact }.
forgotten-none-general = Ist nach einigen Minuten nichts gekommen? Sehen Sie auch bei den unerwünschten Mails nach, und fragen Sie dann die Verwaltung von { $organisation }.
forgotten-again = Neuen Link anfordern
