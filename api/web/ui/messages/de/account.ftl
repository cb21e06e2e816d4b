# The user's account page.
account-title = Ihr Konto
account-user-name = Benutzername
account-name = Name
account-email = E-Mail
account-email-change = E-Mail-Adresse ändern
account-email-text = Sie bekommen einen Link an die neue Adresse. Bis Sie ihn öffnen, gilt { $address }.
account-email-first = Sie bekommen einen Link an die Adresse. Sie gilt, sobald Sie ihn öffnen.
account-email-new = Neue E-Mail-Adresse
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
account-user-administrator = Benutzeradministration
account-client-administrator = Client-Administration
account-sign-out = Abmelden

account-groups = Gruppen

account-identities = Verknüpfte Konten
account-identities-none = Verknüpfen Sie ein Konto bei einem anderen Anbieter, um sich damit anzumelden.
account-identity-linked = Verknüpftes Konto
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
account-key-name = Name
account-key-name-hint = Zum Beispiel „Laptop“.
account-key-none = Das ist kein öffentlicher Schlüssel. Er ist eine Zeile, die mit ssh- oder ecdsa- beginnt.
account-key-private = Das ist Ihr privater Schlüssel, den niemand sonst haben darf. Er wurde nicht gespeichert. Fügen Sie den aus der Datei ein, deren Name auf .pub endet.
account-key-weak = Schlüssel dieser Art sind nicht mehr sicher. Machen Sie einen neuen mit: ssh-keygen -t ed25519
account-key-taken = Dieser Schlüssel lässt sich nicht hinzufügen: Er gehört oder gehörte zu einem anderen Konto.
account-key-too-many = Ihr Konto hat so viele Schlüssel, wie es haben kann. Entfernen Sie zuerst einen.
account-key-added = Der SSH-Schlüssel { $fingerprint } ist hinzugefügt.
account-key-removed = Der SSH-Schlüssel { $fingerprint } ist entfernt.

account-login-remove-title = Dieses verknüpfte Konto entfernen?
account-login-remove-text = Ihr Konto bei { $issuer } gehört dann nicht mehr zu Ihrem Konto hier. Nur die Administration kann es wieder verknüpfen.
account-login-removed = Das verknüpfte Konto ist entfernt.
account-login-last = Sie könnten sich nicht mehr anmelden: Das ist der einzige Weg in Ihr Konto. Setzen Sie zuerst ein Passwort.

account-sessions = Sitzungen
account-session-count =
    { $count ->
        [one] Sie sind an einer Stelle angemeldet.
       *[other] Sie sind an { $count } Stellen angemeldet.
    }
account-session-this = Diese Sitzung
account-session-address = IP-Adresse
account-session-began = Angemeldet am
account-session-seen = Zuletzt benutzt am
account-session-now = gerade aktiv
account-session-active = vor { $duration } aktiv
account-session-unknown = Unbekannter Browser
account-session-end = Abmelden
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
account-password-text = Eine Passwortänderung meldet Sie überall ab und widerruft alle Ihre Tokens.

account-certificate-ended = Dieses Zertifikat ist abgelaufen. Verknüpfen Sie das erneuerte.
account-certificate-ends-soon = Dieses Zertifikat endet in { $duration }. Erneuern Sie es und melden Sie sich einmal mit dem neuen an.
account-certificate-link = Zertifikat dieses Browsers verknüpfen
account-certificate-remove = Dieses Zertifikat entfernen
account-certificate-last = Sie könnten sich nicht mehr anmelden: Dieses Zertifikat ist der einzige Weg in Ihr Konto. Setzen Sie zuerst ein Passwort oder verknüpfen Sie ein anderes Zertifikat.

account-data = Ihre Daten
account-data-text = Eine JSON-Datei mit allem, was über Sie gespeichert ist.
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

account-text = Ihre persönlichen Angaben und die über Sie gespeicherten Daten.
account-security-text = Wie Sie sich anmelden und wo Sie angemeldet sind.
account-trusted-devices = Vertrauenswürdige Geräte
account-certificates = X.509-Zertifikate
account-certificates-text = Die Zertifikate und SSH-Schlüssel, mit denen Sie sich bei Diensten ausweisen.
account-certificates-none = Keine Zertifikate
account-certificates-ask = Die Administration kann ein Zertifikat mit Ihrem Konto verknüpfen.
account-keys = SSH-Schlüssel
account-keys-none = Keine SSH-Schlüssel

account-tokens-text = Mit Refresh-Tokens behalten Anwendungen Zugriff, während Sie abwesend sind.
account-tokens-none = Keine Refresh-Tokens
account-tokens-none-text = Ein Token erscheint hier, wenn Sie einer Anwendung Offline-Zugriff erlauben.
account-tokens-exchanged = Tokens, die ein Dienst per Token Exchange erhalten hat, stehen nicht hier. Um sie zu widerrufen, entziehen Sie dem Dienst den Zugriff:
account-tokens-scopes = Scopes
account-tokens-issued = Ausgestellt
account-tokens-expires = Läuft ab
account-tokens-unused = Noch nicht
account-tokens-untracked = Nicht erfasst
account-tokens-revoke = Widerrufen
account-tokens-revoke-title = Dieses Token widerrufen?
account-tokens-revoke-text = { $name } kann das Token vom { $time } nicht mehr verwenden. Andere Refresh-Tokens bleiben gültig.
account-tokens-revoked = Das Token ist widerrufen.
account-tokens-gone = Dieses Token gehört nicht zu Ihren aktiven Tokens.

account-deletion = Konto löschen
account-deletion-text = Die Administration prüft den Antrag. Bis dahin funktioniert Ihr Konto wie gewohnt, und Sie können ihn zurückziehen.
account-deletion-title = Die Löschung Ihres Kontos beantragen?
account-deletion-effect = Mit dem Konto { $user } werden Profil und Mitgliedschaften gelöscht sowie Sitzungen und Tokens widerrufen. Die Löschung ist endgültig.
account-deletion-submit = Löschung beantragen
account-deletion-pending = Sie haben die Löschung Ihres Kontos beantragt
account-deletion-cancel = Antrag zurückziehen
account-deletion-cancelled = Ihr Löschantrag ist zurückgezogen.
account-deletion-rejected = Ihr Löschantrag wurde abgelehnt

deletions-tab = Kontolöschungen
deletions-text = Benutzer, die die Löschung ihres Kontos beantragt haben.
deletions-none = Keine offenen Löschanträge
deletions-none-text = Benutzer beantragen die Löschung ihres Kontos in ihrem Profil.
deletions-approve-title = Das Konto von { $name } löschen?
deletions-from-source = Das Konto stammt aus einer Identitätsquelle, die es erneut anlegen kann. Entfernen Sie es auch dort.
deletions-approved = Das Konto von { $name } ist gelöscht.
deletions-reject = Ablehnen
deletions-reject-title = Den Antrag von { $name } ablehnen?
deletions-reason = Begründung für den Benutzer
deletions-rejected = Der Antrag von { $name } ist abgelehnt.
deletions-gone = Dieser Antrag wurde zurückgezogen oder ist schon entschieden.
deletions-last-administrator = Das letzte Administratorkonto kann nicht gelöscht werden. Ernennen Sie zuerst ein weiteres.
