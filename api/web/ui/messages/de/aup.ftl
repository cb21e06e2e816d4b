# Pages for reading and signing the acceptable use policy (AUP).
aup-title = Nutzungsregeln
aup-since = Diese Fassung gilt seit dem { $day }.
aup-there = Die Regeln finden Sie unter { $address }
aup-signer = Sie unterschreiben als { $user }.
aup-submit = Ich habe die Regeln gelesen und unterschreibe sie
aup-sign-in = Anmelden und unterschreiben
aup-changed = Die Regeln haben sich geändert, während Sie gelesen haben. Bitte lesen Sie sie noch einmal.
aup-due-now = Bitte lesen und unterschreiben Sie die Regeln. Danach geht es weiter.
aup-due-by = Bitte unterschreiben Sie bis { $day }. Bis dahin geht alles weiter wie bisher.
aup-signed = Sie haben am { $day } unterschrieben.
aup-signed-until = Ihre Unterschrift gilt bis { $day }. Sie können sie jederzeit erneuern.
aup-not-needed = Das Konto eines Programms braucht keine Unterschrift.
account-aup = Nutzungsregeln
account-aup-read = Regeln lesen
account-done-aup = Sie haben die Nutzungsregeln unterschrieben.
