# Pages for reading and signing the acceptable use policy (AUP).
aup-title = Nutzungsrichtlinie
aup-since = Diese Fassung gilt seit dem { $day }.
aup-there = Die Richtlinie finden Sie unter { $address }
aup-as-text = Richtlinie als reinen Text lesen
aup-signer = Sie unterschreiben als { $user }.
aup-submit = Ich habe die Richtlinie gelesen und akzeptiere sie
aup-sign-in = Anmelden und unterschreiben
aup-changed = Die Richtlinie hat sich geändert, während Sie gelesen haben. Bitte lesen Sie sie noch einmal.
aup-due-now = Bitte lesen und akzeptieren Sie die Richtlinie, um fortzufahren.
aup-due-by = Bitte unterschreiben Sie die Nutzungsrichtlinie bis { $day }. Bis dahin geht alles weiter wie bisher.
aup-signed = Sie haben am { $day } unterschrieben.
aup-signed-until = Ihre Unterschrift gilt bis { $day }. Sie können sie jederzeit erneuern.
aup-not-needed = Das Konto eines Programms braucht keine Unterschrift.
account-aup = Nutzungsrichtlinie
account-aup-read = Richtlinie lesen
account-done-aup = Sie haben die Nutzungsrichtlinie unterschrieben.
