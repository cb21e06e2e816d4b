# Multi-factor authentication: verification, setup, passkeys, recovery codes and the account's list of factors.
factor-heading = Bestätigung in zwei Schritten
factor-title = Bestätigen Sie, dass Sie es sind
factor-text = Das Konto { $user } hat einen zweiten Faktor.
factor-code = Sechsstelliger Code aus Ihrer Authenticator-App
factor-submit = Bestätigen
factor-code-wrong = Dieser Code stimmt nicht. Geben Sie den ein, den die App jetzt zeigt, und prüfen Sie die Uhr Ihres Telefons.
factor-code-used = Dieser Code wurde schon benutzt. Warten Sie auf den nächsten.
factor-code-blocked = Nach zu vielen falschen Codes ist die App gesperrt. Nehmen Sie einen Wiederherstellungscode oder einen Passkey, und ändern Sie Ihr Passwort: Jemand könnte es kennen.
factor-lost = Gerät verloren?
factor-ask = Kein Wiederherstellungscode? Bitten Sie { $contact }, Ihre zweiten Faktoren zu entfernen.
factor-ask-general = Kein Wiederherstellungscode? Bitten Sie die Administration von { $organisation }, Ihre zweiten Faktoren zu entfernen.

factor-add = Zweiten Faktor hinzufügen
factor-add-text = Mit einem zweiten Faktor reicht ein gestohlenes Passwort nicht, um sich als { $user } anzumelden.
factor-required-text = Um fortzufahren, braucht das Konto { $user } einen zweiten Faktor.
factor-not-now = Jetzt nicht
factor-added = Der zweite Faktor ist hinzugefügt.
factor-app = Authenticator-App
factor-app-text = Scannen Sie das Bild mit einer Authenticator-App, und geben Sie den Code ein, den sie zeigt.
factor-app-replaces = Die neue App ersetzt Ihre bisherige. Bis Sie ihren Code eingeben, gilt die bisherige weiter.
factor-app-qr = QR-Code für eine Authenticator-App
factor-app-key = Oder geben Sie diesen Schlüssel in die App ein:
factor-app-add = App hinzufügen

factor-email-text = Zuerst schicken wir einen Link an Ihre E-Mail-Adresse, um sicherzugehen, dass das Konto Ihnen gehört.
factor-email-send = Link schicken
factor-email-sent = Der Link ist unterwegs. Öffnen Sie ihn innerhalb von zehn Minuten in diesem Browser.
factor-email-too-many = Es wurden zu viele E-Mails angefordert. Versuchen Sie es in einer Stunde wieder.
factor-email-failed = An Ihre Adresse kann gerade keine E-Mail geschickt werden. Versuchen Sie es später wieder, oder fragen Sie die Administration.
factor-email-elsewhere = Dieser Link gilt einmal, für zehn Minuten und nur in dem Browser, in dem Sie ihn angefordert haben. Kopieren Sie ihn dorthin, oder melden Sie sich hier an und fordern Sie einen neuen an.

factor-passkey = Passkey
factor-passkey-text = Ihr Telefon, Ihr Computer oder ein Sicherheitsschlüssel. Eine gefälschte Seite kann ihn nicht benutzen.
factor-passkey-label = Sein Name, etwa „Laptop“ (freiwillig)
factor-passkey-alone = Allein damit anmelden, ohne mein Passwort
factor-passkey-add = Passkey hinzufügen
factor-passkey-use = Passkey benutzen
factor-passkey-sign-in = Mit einem Passkey anmelden
factor-passkey-sign-in-text = Mit einem Passkey, den Sie Ihrem Konto hinzugefügt haben. Ihr Gerät fragt nach PIN, Finger oder Gesicht.
factor-passkey-password = Mit einem Passwort anmelden
factor-passkey-unsupported = Passkeys brauchen JavaScript und einen Browser, der sie kennt.
factor-passkey-cancelled = Der Vorgang wurde abgebrochen, oder dieses Gerät kann keinen passenden Passkey finden oder erstellen. Sie können es noch einmal versuchen.
factor-passkey-expired = Die Seite war zu lange offen. Bitte verwenden Sie Ihren Passkey noch einmal.
factor-passkey-rejected = Dieser Passkey ist hier nicht bekannt, oder das Konto kann nicht benutzt werden.
factor-passkey-not-alone = Dieser Passkey reicht allein nicht. Melden Sie sich mit Ihrem Passwort an, und benutzen Sie ihn danach.
factor-passkey-key = Dieses Gerät erzeugt eine Art von Schlüssel, die nicht unterstützt wird. Nehmen Sie ein anderes oder eine App.
factor-passkey-known = Diesen Passkey haben Sie schon hinzugefügt.
factor-passkey-too-many = Sie haben schon so viele Passkeys, wie möglich sind. Entfernen Sie zuerst einen.
factor-passkey-bad-label = Der Name des Passkeys ist zu lang oder enthält Zeichen, die sich nicht darstellen lassen.

factor-trust-hint = Nur auf einem eigenen Gerät. Mit einem Wiederherstellungscode hat dies keine Wirkung.
factor-trust = { $days ->
    [one] Diesem Browser { $days } Tag lang vertrauen
   *[other] Diesem Browser { $days } Tage lang vertrauen
}

factor-offer-title = Schneller anmelden mit einem Passkey
factor-offer-text = Ihr Passwort ist gesetzt, und Sie sind angemeldet. Beim nächsten Mal kann Ihr Fingerabdruck, Ihr Gesicht oder Ihre PIN genügen.
factor-offer-effect = Ein Passkey schaltet auch die Bestätigung in zwei Schritten ein: Ihr Passwort allein genügt dann nicht mehr. Legen Sie ihn nur auf einem eigenen Gerät an.

trusted-title = Vertrauenswürdige Geräte
trusted-text = In diesen Browsern können Sie sich ohne Ihren zweiten Faktor anmelden. Manche Anwendungen verlangen ihn trotzdem.
trusted-none = Keine vertrauenswürdigen Geräte
trusted-how = Wenn Sie nach Ihrem zweiten Faktor gefragt werden, können Sie dem Browser vertrauen.
trusted-off = Für Ihr Konto sind vertrauenswürdige Geräte nicht verfügbar.
trusted-current = Dieser Browser
trusted-added = Hinzugefügt am
trusted-expires = Gültig bis
trusted-remove = Entfernen
trusted-removal = Alle Geräte werden entfernt, wenn Sie Ihr Passwort oder Ihre zweiten Faktoren ändern oder sich überall abmelden.
trusted-removed = Dem Gerät wird nicht mehr vertraut.
trusted-unknown = Das ist keines Ihrer vertrauenswürdigen Geräte.

factor-recovery-title = Ihre Wiederherstellungscodes
factor-recovery-text = Wenn Sie Ihr Gerät verlieren, ersetzt jeder dieser Codes es einmal. Drucken Sie sie aus, oder legen Sie sie in einen Passwortmanager. Sie werden nur jetzt gezeigt.
factor-recovery-saved = Ich habe sie gesichert
factor-recovery-download = Herunterladen
factor-add-repeated = Das Formular ist abgelaufen oder wurde schon abgeschickt. Prüfen Sie unten Ihre zweiten Faktoren. Wenn Sie Ihre Wiederherstellungscodes nicht gesichert haben, erzeugen Sie neue.
factor-already-added-title = Sie haben schon einen zweiten Faktor hinzugefügt
factor-already-added-text = Das erneute Abschicken hat nichts geändert. Wiederherstellungscodes werden nur einmal angezeigt. Wenn Sie Ihre nicht gesichert haben, schließen Sie die Anmeldung ab und erzeugen Sie in Ihrem Konto unter Sicherheit neue.
factor-recovery-file = Wiederherstellungscodes von { $user }, heruntergeladen am { $day }. Jeder Code gilt einmal.
factor-recovery-code = Wiederherstellungscode
factor-recovery-submit = Wiederherstellungscode benutzen
factor-recovery-wrong = Das ist keiner Ihrer Wiederherstellungscodes, oder er wurde schon benutzt.
factor-recovery-left = { $count ->
    [one] { $count } Wiederherstellungscode ist übrig.
   *[other] { $count } Wiederherstellungscodes sind übrig.
}
factor-renew = Neue Wiederherstellungscodes erzeugen
factor-renew-title = Neue Wiederherstellungscodes erzeugen?
factor-renew-text = Ihre bisherigen Codes gelten dann nicht mehr.
factor-renew-outdated = Es wurden keine neuen Codes erzeugt, weil die Seite veraltet war. Wenn Sie gerade neue Codes gesichert haben, gelten diese weiter. Andernfalls erzeugen Sie neue.

factor-none = Sie haben keinen zweiten Faktor. Wer Ihr Passwort kennt, kann sich als Sie anmelden.
factor-alone = meldet allein an
factor-remove-title = Diesen zweiten Faktor entfernen?
factor-remove-text = Sie können sich damit nicht mehr anmelden. Ist es Ihr letzter, verfallen auch Ihre Wiederherstellungscodes, und Ihr Passwort allein öffnet Ihr Konto.
factor-removed = Der zweite Faktor ist entfernt.
factor-last = Sie müssen einen zweiten Faktor haben. Fügen Sie einen anderen hinzu, bevor Sie diesen entfernen.
factor-last-passkey = Sie können sich nur mit diesem Passkey anmelden. Fügen Sie einen weiteren hinzu, bevor Sie ihn entfernen.
factor-again = Sie haben sich neu angemeldet. Noch ist nichts geändert: Jetzt können Sie es tun.
