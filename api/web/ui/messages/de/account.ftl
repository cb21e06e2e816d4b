# The user's account page.
account-title = Ihr Konto
account-user-name = Benutzername
account-name = Name
account-email = E-Mail
account-email-change = E-Mail-Adresse ändern
account-email-text = Sie bekommen einen Link an die neue Adresse. Bis Sie ihn öffnen, gilt { $address }.
account-email-first = Sie bekommen einen Link an die Adresse. Sie gilt, sobald Sie ihn öffnen.
account-email-new = Wie lautet Ihre neue E-Mail-Adresse?
account-email-submit = Link senden
account-email-sent = Ein Link ist unterwegs an { $address }. Öffnen Sie ihn innerhalb von 24 Stunden.
account-email-same = Das ist schon Ihre Adresse.
account-email-too-many = Es wurden zu viele Links gesendet. Versuchen Sie es in einer Stunde noch einmal.
account-email-confirm-title = Diese E-Mail-Adresse verwenden?
account-email-confirm = Mails zu Ihrem Konto gehen dann an { $address }.
account-email-old = { $address } bekommt eine letzte Mail: dass Sie eine andere Adresse haben.
account-email-confirm-submit = Adresse verwenden
account-email-done = Ihre E-Mail-Adresse ist jetzt { $address }.
account-email-other = Der Link ist für ein anderes Konto. Sie sind als { $user } angemeldet: Melden Sie sich ab, und öffnen Sie den Link noch einmal.
account-email-taken = Ein anderes Konto hier hat diese E-Mail-Adresse, daher bleibt Ihre, wie sie ist.
account-since = Dabei seit
account-until = Konto endet
account-authorities = Rolle
account-administrator = Administration
account-reader = Lesezugriff: sieht hier alles und ändert nichts
account-auditor = Revision: sieht hier alles und was geschah, und ändert nichts
account-user-administrator = Administration von Personen und Gruppen
account-client-administrator = Administration von Anwendungen
account-sign-out = Abmelden

account-groups = Gruppen

account-identities = Zertifikate, Schlüssel und verknüpfte Anmeldungen
account-identities-none = Zu Ihrem Konto gehört keine andere Anmeldung, kein Zertifikat und kein SSH-Schlüssel.
account-identity-linked = Verknüpfte Anmeldung
account-identity-certificate = Zertifikat
account-identity-ssh-key = SSH-Schlüssel
account-identity-primary = Bevorzugt
account-identity-fingerprint = Fingerabdruck
account-identity-since = Hinzugefügt am
account-identity-remove = Entfernen

account-key-add = SSH-Schlüssel hinzufügen
account-key-text = Rechner, die Ihr Konto hier kennen, lassen Sie damit hinein.
account-key-key = Ihr öffentlicher Schlüssel
account-key-hint = Die Zeile in der Datei, deren Name auf .pub endet, zum Beispiel id_ed25519.pub.
account-key-name = Wie heißt er?
account-key-name-hint = Zum Beispiel „Laptop“.
account-key-none = Das ist kein öffentlicher Schlüssel. Er ist eine Zeile, die mit ssh- oder ecdsa- beginnt.
account-key-private = Das ist Ihr privater Schlüssel, den niemand sonst haben darf. Er wurde nicht gespeichert. Fügen Sie den aus der Datei ein, deren Name auf .pub endet.
account-key-weak = Schlüssel dieser Art sind nicht mehr sicher. Machen Sie einen neuen mit: ssh-keygen -t ed25519
account-key-taken = Dieser Schlüssel lässt sich nicht hinzufügen: Er gehört oder gehörte zu einem anderen Konto.
account-key-too-many = Ihr Konto hat so viele Schlüssel, wie es haben kann. Entfernen Sie zuerst einen.
account-key-added = Der SSH-Schlüssel { $fingerprint } ist hinzugefügt.
account-key-removed = Der SSH-Schlüssel { $fingerprint } ist entfernt.

account-login-remove-title = Diese verknüpfte Anmeldung entfernen?
account-login-remove-text = Ihr Konto bei { $issuer } gehört dann nicht mehr zu Ihrem Konto hier. Nur die Administration kann es wieder verknüpfen.
account-login-removed = Die verknüpfte Anmeldung ist entfernt.
account-login-last = Sie könnten sich nicht mehr anmelden: Das ist der einzige Weg in Ihr Konto. Setzen Sie zuerst ein Passwort.

account-sessions = Sitzungen
account-session-count =
    { $count ->
        [one] Sie sind an einer Stelle angemeldet.
       *[other] Sie sind an { $count } Stellen angemeldet.
    }
account-session-this = Diese Sitzung
account-session-address = Adresse
account-session-began = Angemeldet am
account-session-seen = Zuletzt benutzt am
account-session-now = gerade aktiv
account-session-active = vor { $duration } aktiv
account-session-unknown = Ein unbekanntes Programm
account-session-end = Beenden
account-session-end-all = Überall abmelden
account-session-end-all-text = Beendet jede Sitzung, auch diese, und jedes Token, das Anwendungen in Ihrem Namen haben.

account-password = Passwort
account-password-change = Passwort ändern
account-password-none = Ihr Konto hat kein Passwort. Bitten Sie { $contact } um einen Link, um eines zu setzen.
account-password-none-general = Ihr Konto hat kein Passwort. Bitten Sie die Administration von { $organisation } um einen Link, um eines zu setzen.
account-password-current = Jetziges Passwort
account-password-new = Neues Passwort
account-password-again = Neues Passwort, noch einmal
account-password-submit = Passwort ändern
account-password-text = Das meldet Sie überall ab und beendet jedes Token, das Anwendungen in Ihrem Namen haben.

account-certificate-ended = Dieses Zertifikat ist abgelaufen. Verknüpfen Sie das erneuerte.
account-certificate-ends-soon = Dieses Zertifikat endet in { $duration }. Erneuern Sie es und melden Sie sich einmal mit dem neuen an.
account-certificate-link = Zertifikat dieses Browsers verknüpfen
account-certificate-last = Sie könnten sich nicht mehr anmelden: Dieses Zertifikat ist der einzige Weg in Ihr Konto. Setzen Sie zuerst ein Passwort oder verknüpfen Sie ein anderes Zertifikat.

account-data = Ihre Daten
account-data-text = Alles, was hier über Sie gespeichert ist, als Datei, die auch Programme lesen können (JSON). Wenn es gelöscht werden soll, wenden Sie sich an die Administration.
account-data-download = Herunterladen

account-done-session = Die Sitzung ist beendet.
account-done-approval = Der Zugriff ist widerrufen.
account-done-certificate = Das Zertifikat ist verknüpft.
account-done-joined = Sie gehören jetzt dazu.
account-done-merged = Ihr Konto hat, was Sie beantragt haben.
account-done-unlinked = Das Zertifikat ist getrennt.
account-wrong-password = Das jetzige Passwort stimmt nicht.

password-hint = Mindestens { $minimum } Zeichen. Ein Satz aus mehreren Wörtern ist ein gutes Passwort.
password-need-current = Geben Sie Ihr jetziges Passwort ein.
password-need-new = Geben Sie ein neues Passwort ein.
password-need-again = Geben Sie das neue Passwort ein zweites Mal ein.
password-differ = Die beiden neuen Passwörter sind nicht gleich.
password-short = Das Passwort ist zu kurz: Es braucht mindestens { $minimum } Zeichen.
password-long = Das Passwort ist zu lang.
password-character = Das Passwort enthält ein Zeichen, das sich nicht tippen lässt.
password-common = Dieses Passwort gehört zu denen, die zuerst ausprobiert werden. Wählen Sie ein anderes.
password-personal = Das Passwort ist Ihrem Benutzernamen oder Ihrer E-Mail-Adresse zu ähnlich. Wählen Sie ein anderes.
password-temporary = Wählen Sie ein anderes Passwort als das vorläufige.
password-pattern = Das Passwort folgt nicht den Regeln von { $organisation }.
