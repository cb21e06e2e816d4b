# Die Nutzungsregeln: Man liest und unterschreibt sie.
rules-title = Nutzungsregeln
rules-since = Diese Fassung gilt seit dem { $day }.
rules-there = Die Regeln finden Sie unter { $address }
rules-signer = Sie unterschreiben als { $user }.
rules-submit = Ich habe die Regeln gelesen und unterschreibe sie
rules-sign-in = Anmelden und unterschreiben
rules-changed = Die Regeln haben sich geändert, während Sie gelesen haben. Bitte lesen Sie sie noch einmal.
rules-due-now = Bitte lesen und unterschreiben Sie die Regeln. Danach geht es weiter.
rules-due-by = Bitte unterschreiben Sie bis { $day }. Bis dahin geht alles weiter wie bisher.
rules-signed = Sie haben am { $day } unterschrieben.
rules-signed-until = Ihre Unterschrift gilt bis { $day }. Sie können sie jederzeit erneuern.
rules-not-needed = Das Konto eines Programms braucht keine Unterschrift.
account-rules = Nutzungsregeln
account-rules-read = Regeln lesen
account-done-rules = Sie haben die Nutzungsregeln unterschrieben.
