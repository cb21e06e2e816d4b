# Realm settings: appearance, registration, account lifecycle, AUP and email templates.
settings-title = Einstellungen
settings-operator = Das legt Ihr Betrieb fest
settings-card-organisation = Organisation
settings-card-email = E-Mail
settings-preview = Vorschau
settings-saved = Gespeichert: { $title }.

settings-name = Erscheinungsbild
settings-name-now = Name, Logo und Farbe von „{ $name }“ auf Seiten und in E-Mails.
settings-display-name = Name der Organisation
settings-display-name-hint = Dieser Name steht auf jeder Seite und in E-Mails.
settings-accent = Akzentfarbe
settings-accent-hint = Für Schaltflächen und Links, etwa #1f4e86. Sie wird abgedunkelt oder aufgehellt, damit Text lesbar bleibt.
settings-invalid-colour = Geben Sie einen hexadezimalen Farbwert ein, etwa #1f4e86.
settings-logo = Logo
settings-logo-file = Bild
settings-logo-hint = Eine PNG-Datei mit höchstens 64 KiB, am besten quadratisch.
settings-logo-save = Logo hochladen
settings-logo-remove = Logo entfernen
settings-logo-none = Bitte wählen Sie zuerst ein Bild.
settings-logo-large = Dieses Bild ist zu groß: Höchstens 64 KiB sind möglich.
settings-logo-side = Dieses Bild ist zu breit oder zu hoch: Höchstens 2048 Pixel sind möglich.
settings-logo-invalid-png = Das ist kein PNG-Bild. Die meisten Programme können eines als PNG speichern.
settings-logo-truncated = Die Datei ist unvollständig. Laden oder exportieren Sie das Bild erneut.
settings-logo-saved = Ihr Logo steht jetzt auf jeder Seite.
settings-logo-removed = Das Logo ist entfernt.

settings-help = Hilfe und Datenschutz
settings-help-now = Wer Hilfe braucht, wird an { $to } verwiesen.
settings-help-none = Die Seiten sagen noch nicht, wo es Hilfe gibt.
settings-support-email = E-Mail-Adresse des Supports
settings-support-url = URL der Hilfeseite
settings-support-url-hint = Die Seiten verweisen darauf. Ohne sie zeigen sie die E-Mail-Adresse.
settings-privacy-url = URL der Datenschutzerklärung
settings-privacy-url-hint = Sie sagt, was mit den Daten der Personen geschieht. Alle Seiten verweisen darauf.

settings-joining = Registrierung
settings-registration = Wie bekommen Personen ein Konto?
settings-registration-off = Durch Einladung
settings-registration-off-hint = Niemand kann ein Konto beantragen. Sie laden Personen ein oder legen sie an.
settings-registration-approval = Mit Genehmigung
settings-registration-approval-hint = Alle können ein Konto beantragen, und jemand entscheidet.
settings-registration-open = Offene Registrierung
settings-registration-open-hint = Wer eine E-Mail-Adresse bestätigt, bekommt ein Konto.
settings-requests-email = Wer erfährt von neuen Anträgen?
settings-requests-email-hint = Eine E-Mail-Adresse. Ohne sie erfährt es die Administration.
settings-registration-groups = Bei der Registrierung angebotene Gruppen
settings-registration-groups-hint = Auch die Leitung dieser Gruppen kann Anfragen genehmigen.
settings-default-groups = Standardgruppen für neue Benutzer
settings-too-many-groups = Es sind zu viele Gruppen ausgewählt. Entfernen Sie einige.
settings-no-groups = Eine Gruppe mit einem dieser Namen gibt es nicht.

settings-fields = Profilfelder
settings-fields-now = Neben Name und E-Mail-Adresse wird gefragt nach: { $fields }.
settings-fields-none = Gefragt wird nach Name und E-Mail-Adresse.
settings-need-hidden = Ausgeblendet
settings-need-optional = Optional
settings-need-mandatory = Pflichtfeld
settings-nickname = Rufname
settings-notes = Warum jemand beitreten möchte (nur bei neuen Personen)
settings-certificate = Zertifikat (nur bei neuen Personen)
settings-attribute = Ein weiteres Feld
settings-attribute-hint = Ein eigener Name, zum Beispiel orcid. Das Feld darf dann ausgefüllt werden.
settings-invalid-attribute = Ein Feld mit diesem Namen gibt es schon, oder der Name ist nicht möglich.

settings-own = Von Benutzern änderbare Felder
settings-own-now = Im eigenen Profil ändern Personen selbst: { $fields }.
settings-own-none = Im eigenen Profil ändern Personen nichts selbst.
settings-own-name = Name
settings-own-picture = Bild
settings-own-language = Sprache
settings-own-gender = Geschlecht

settings-emails = E-Mail-Vorlagen
settings-language = Benachrichtigungen und Sprache
settings-language-now = E-Mails sind auf { $language }, wenn jemand keine andere Sprache gewählt hat.
settings-language-none = Benachrichtigungen über Kontoänderungen sind aus, bis Sie eine Standardsprache wählen.
settings-email-language = Standardsprache für E-Mails
settings-email-language-hint = Wer im Profil eine Sprache gewählt hat, bekommt diese.
settings-hold-emails = Erinnerungen und Hinweise zurückhalten
settings-hold-emails-hint = Passwort-Links, Bestätigungen und Einladungen werden weiterhin gesendet. Sicherheitshinweise, die länger als einen Tag warten, entfallen. Fällige Sperrungen und Löschungen erfolgen ohne E-Mail.
settings-emails-held = Erinnerungen und Hinweise werden zurückgehalten.
settings-no-language = Keine (Benachrichtigungen aus)
settings-emails-change = Sprache ändern
settings-emails-texts = Betreff und Text jeder E-Mail, in jeder Sprache.
settings-emails-own = Angepasst
settings-email-text = Betreff und Text
settings-email-text-hint = Die erste Zeile ist der Betreff. Danach kommt eine leere Zeile, dann der Text.
settings-email-error = Zeile { $line }: { $what }
settings-email-values = Variablen
settings-email-preview-of = Text mit Beispielwerten
settings-email-reset = Zurück zum üblichen Text
settings-email-reset-question = Zum üblichen Text zurückkehren?
settings-email-reset-text = Ihr Text für diese E-Mail in dieser Sprache wird gelöscht. Das lässt sich nicht rückgängig machen.
settings-email-no-link = Der Text enthält { $variable } nicht. Ohne diesen Link kommen die Empfänger womöglich nicht weiter.
settings-email-saved = Diese E-Mail hat ab jetzt Ihren Text.
settings-email-is-usual = Diese E-Mail hat wieder ihren üblichen Text.
settings-email-languages = Sprache dieser Mail
settings-mfa = Multi-Faktor-Authentifizierung

settings-factor-for = MFA verlangen für
settings-factor-no-users = Niemand
settings-factor-no-users-hint = Alle entscheiden selbst, ob sie einen hinzufügen.
settings-factor-administrators = Die Administration
settings-factor-administrators-hint = Wer die Organisation, ihre Personen oder ihre Anwendungen verwaltet, braucht einen.
settings-factor-roles = Alle mit einer Rolle
settings-factor-roles-hint = Alle mit einer Rolle brauchen einen, auch wer nur liest oder eine Gruppe leitet.
settings-factor-all-users = Alle
settings-factor-all-users-hint = Alle brauchen ab der nächsten Anmeldung einen. Laufende Jobs laufen weiter.
settings-factor-groups = MFA auch in diesen Gruppen verlangen
settings-factor-groups-now = Die Mitglieder einiger Gruppen brauchen einen.
settings-trusted-days = Tage, die einem Gerät vertraut wird
settings-trusted-days-hint = Auf einem vertrauten Gerät entfällt der zweite Faktor bis zu 30 Tage lang. Leer lassen, um immer zu fragen. Eine kleinere Zahl entfernt alle vertrauten Geräte.
settings-factor-shuts-out = Niemand in der Administration hat bisher einen zweiten Faktor. Fügen Sie zuerst auf Ihrer Kontoseite einen hinzu.
settings-leaving = Lebenszyklus der Konten
settings-leaving-none = Konten bleiben, bis jemand sie beendet.
settings-membership-now =
    { $days ->
        [one] Neue Konten enden nach 1 Tag.
       *[other] Neue Konten enden nach { $days } Tagen.
    }
settings-unused-now =
    { $days ->
        [one] Wer sich 1 Tag lang nicht angemeldet hat, wird gewarnt und dann gesperrt.
       *[other] Wer sich { $days } Tage lang nicht angemeldet hat, wird gewarnt und dann gesperrt.
    }
settings-removal-now =
    { $days ->
        [one] Abgelaufene Konten werden nach 1 Tag entfernt.
       *[other] Abgelaufene Konten werden nach { $days } Tagen entfernt.
    }
settings-membership-days = Nach wie vielen Tagen endet ein neues Konto?
settings-never = Leer lassen für nie.
settings-grace-days = Wie viele Tage geht es nach dem Enddatum noch weiter?
settings-grace-days-hint = Darauf weist eine E-Mail hin, sofern Benachrichtigungen aktiv sind. Leer lassen, um am Tag selbst zu sperren.
settings-unused-days = Nach wie vielen Tagen ohne Nutzung wird ein Konto gesperrt?
settings-unused-days-hint = Mindestens 30. Vorher kommt eine Warnung, sofern Benachrichtigungen aktiv sind. Leer lassen für nie.
settings-unused-client-days = Nach wie vielen Tagen ohne Nutzung wird eine Anwendung gesperrt?
settings-removal-days = Nach wie vielen Tagen wird ein abgelaufenes Konto entfernt?
settings-removal-days-hint = Eine E-Mail kündigt es an, sofern Benachrichtigungen aktiv sind. Leer lassen für nie.
settings-invalid-days = Bitte schreiben Sie eine ganze Zahl von Tagen, die hier möglich ist, oder nichts.
settings-invalid-email = Bitte schreiben Sie eine E-Mail-Adresse.
settings-invalid-url = Bitte schreiben Sie die Adresse einer Seite: Sie beginnt mit https://

settings-aup = Nutzungsrichtlinie
settings-aup-none = Niemand muss etwas unterschreiben.
settings-aup-due = Alle unterschreiben bis { $day }.
settings-aup-look = So werden sie gelesen
settings-aup-history = Frühere Änderungen
settings-aup-text = Text der Richtlinie
settings-aup-text-hint = Markdown: # Überschrift, **fett**, - Listenpunkt, [Text](https://example.org). HTML und Bilder werden nicht dargestellt. Die Obergrenze ist 48 KiB.
settings-aup-no-preview = Text eingeben und Vorschau wählen
settings-aup-truncated = Die Vorschau endet hier. Benutzer sehen den ganzen Text.
settings-aup-conflict = Der Text wurde inzwischen geändert. Speichern Sie erneut, um diese Fassung zu ersetzen.
settings-aup-url = URL der Richtlinie
settings-aup-url-hint = Die Adresse einer Seite, statt des Textes oder zusätzlich.
settings-aup-days = Wie viele Tage gilt eine Unterschrift?
settings-aup-days-hint = Leer lassen, wenn sie gilt, bis sich die Richtlinie ändert.
settings-aup-renewal = Wann wird unterschrieben?
settings-aup-usual = Innerhalb von zwei Wochen, wenn der Text oder die Adresse sich ändert
settings-aup-stay = Nicht noch einmal: Es geht nur um eine kleine Korrektur
settings-aup-by = Bis zu einem Tag, den Sie wählen
settings-aup-immediately = Sofort: Ohne Unterschrift geht es nicht weiter
settings-aup-last-day = Letzter Tag zum Unterschreiben
settings-aup-last-day-hint = Gilt nur, wenn Sie oben ein Datum wählen.
settings-aup-invalid-day = Wählen Sie den letzten Tag für die Unterschrift.
settings-aup-nothing = Geben Sie den Text oder die URL der Richtlinie ein.
settings-aup-invisible = Dieser Text enthält unsichtbare Zeichen.
settings-aup-long = Dieser Text ist länger als 48 KiB.
settings-aup-past = Dieser Tag ist vorbei.
settings-aup-early = Das ist möglich, sobald Ihr Betrieb ein Upgrade abgeschlossen hat.
settings-aup-question = Alle bitten, die Richtlinie zu unterschreiben?
settings-aup-asks =
    { $count ->
        [one] { $users } Benutzer soll bis { $day } unterschreiben. Bis dahin ändert sich nichts.
       *[other] { $users } Benutzer sollen bis { $day } unterschreiben. Bis dahin ändert sich nichts.
    }
settings-aup-stops =
    { $count ->
        [one] { $users } Benutzer hat bis zur Unterschrift keinen Zugang.
       *[other] { $users } Benutzer haben bis zur Unterschrift keinen Zugang.
    }
settings-aup-shorter-question = Ältere Unterschriften erneuern lassen?
settings-aup-shorter = Unterschriften gelten ab jetzt { $days } Tage. Wer vor längerer Zeit unterschrieben hat, wird gebeten, es bis { $day } noch einmal zu tun.
settings-aup-shorter-submit = Ältere Unterschriften erneuern lassen
settings-aup-preview = Das werden sie lesen:
settings-aup-submit = Alle um ihre Unterschrift bitten
settings-aup-saved = Die Nutzungsrichtlinie ist gespeichert.
settings-aup-remove = Richtlinie entfernen
settings-aup-remove-question = Nutzungsrichtlinie entfernen?
settings-aup-remove-text = Ohne Richtlinie muss niemand unterschreiben. Eine spätere müssen alle Benutzer unterschreiben.
settings-aup-removed = Es gibt jetzt keine Nutzungsrichtlinie.

settings-signing-in = Authentifizierung
settings-sessions = Sitzungen
settings-password-now = Passwörter haben mindestens { $length } Zeichen.
settings-session-now = Wer nichts tut, wird nach { $duration } abgemeldet.
settings-session-lifetime-now = Sitzungen enden spätestens nach { $duration }.
settings-session-idle = Zeitlimit bei Inaktivität
settings-session-idle-hint = Zum Beispiel 30m oder 2 Stunden.
settings-session-lifetime = Maximale Sitzungsdauer
settings-session-lifetime-hint = Höchstens 30 Tage. Gilt für neue Sitzungen.
settings-invalid-duration = Geben Sie eine Zahl mit Einheit ein, von 5 Minuten bis 30 Tage. Das Zeitlimit darf die maximale Dauer nicht überschreiten.
settings-clients = Client-Registrierung
settings-clients-no-users = Nur die Administration fügt Anwendungen hinzu.
settings-clients-users = Wer angemeldet ist, kann eigene Anwendungen hinzufügen.
settings-clients-anyone = Programme können sich selbst anmelden.
settings-address = Issuer-URL
settings-password-length = Mindestlänge
settings-password-length-hint = 8 bis 64 Zeichen. Bestehende Passwörter gelten weiter.
settings-invalid-length = Geben Sie eine Zahl von 8 bis 64 ein.
settings-password-pattern = Passwortmuster
settings-password-pattern-hint = Ein regulärer Ausdruck für das ganze Passwort. Zum Beispiel verlangt .*[0-9].* eine Ziffer.
settings-invalid-pattern = Geben Sie einen gültigen regulären Ausdruck mit höchstens 512 Bytes und ohne Lookaheads ein.

# Email template names.
settings-emails-security = Anmeldung und Sicherheit
settings-emails-accounts = Konten
settings-emails-registration = Registrierung und Einladungen
settings-emails-groups = Gruppenmitgliedschaften
settings-emails-operations = Anwendungen und Betrieb
settings-template-test = Test-E-Mail
settings-template-forgotten-password = Neues Passwort
settings-template-external-sign-in = Das Konto hat hier kein Passwort
settings-template-password-changed = Das Passwort wurde geändert
settings-template-factor-confirm = Einrichten eines zweiten Faktors bestätigen
settings-template-factors-changed = Zweite Faktoren wurden geändert
settings-template-new-browser = Anmeldung aus einem neuen Browser
settings-template-address-confirm = Neue Adresse bestätigen
settings-template-address-changed = Die Adresse wurde geändert
settings-template-account-created = Es gibt ein Konto für Sie
settings-template-account-suspended = Ein Konto wurde gesperrt
settings-template-account-restored = Ein Konto ist nicht mehr gesperrt
settings-template-account-kind = Ein Konto gehört jetzt einem Programm oder einer Person
settings-template-client-status = Eine Anwendung wurde gesperrt oder geht wieder
settings-template-registration-confirm = Adresse für ein Konto bestätigen
settings-template-registration-known = Mit dieser Adresse gibt es schon ein Konto
settings-template-registration-approved = Ein Antrag auf ein Konto wurde angenommen
settings-template-registration-rejected = Ein Antrag auf ein Konto wurde abgelehnt
settings-template-registration-similar = Haben Sie dieses Konto schon?
settings-template-requests-waiting = Anfragen warten auf eine Entscheidung
settings-template-group-approved = Willkommen in einer Gruppe
settings-template-group-rejected = Eine Anfrage für eine Gruppe wurde abgelehnt
settings-template-group-requests-old = Anfragen für Gruppen warten seit Tagen
settings-template-membership-ends = Die Zeit in einer Gruppe endet bald
settings-template-memberships-end = Die Zeit von Mitgliedern einer Gruppe endet bald
settings-template-invitation = Einladung
settings-template-invitation-claimed = Jemand möchte eine Einladung an eine andere Adresse nutzen
settings-template-invitation-allowed = Eine Einladung an eine andere Adresse darf genutzt werden
settings-template-aup-to-sign = Bitte die Nutzungsrichtlinie unterschreiben
settings-template-aup-signature-ends = Eine Unterschrift unter die Nutzungsrichtlinie läuft ab
settings-template-account-ends = Ein Konto endet bald
settings-template-account-in-grace = Ein Konto ist abgelaufen und geht noch einige Tage
settings-template-account-unused = Ein Konto wurde lange nicht genutzt
settings-template-account-ended = Ein Konto ist abgelaufen
settings-template-account-removed = Ein Konto wurde entfernt
settings-template-deletion-requested = Kontolöschung beantragt
settings-template-deletion-approved = Konto auf Antrag gelöscht
settings-template-deletion-rejected = Löschantrag abgelehnt
settings-template-client-unused = Eine Anwendung wurde lange nicht genutzt
settings-template-client-ended = Eine Anwendung ist abgelaufen
settings-template-ends-waiting = Viele Konten oder Anwendungen laufen aus
settings-passwords = Passwörter
settings-passwords-administrators-now = Nur Administratoren melden sich mit einem hier geführten Passwort an.
settings-passwords-administrators = Passwörter nur für Administratoren
settings-passwords-administrators-hint = Alle anderen melden sich bei einem Anbieter, über ein Verzeichnis, mit Passkey oder Zertifikat an.
settings-passwords-hidden = Das Formular für Passwörter verbergen
settings-passwords-hidden-hint = Die Anmeldeseite hat unter den Knöpfen der Anbieter einen kleinen Link dorthin.
settings-passwords-reset = Passwort per E-Mail zurücksetzen
settings-passwords-reset-hint = Erfordert einen SMTP-Server.
settings-reset-on = Ein
settings-reset-off = Aus
settings-reset-with-language = Nur mit einer Standardsprache für E-Mails
settings-template-subscription-off = Webhook deaktiviert
settings-federation = Föderationsmetadaten
settings-federation-none = Es ist kein technischer Kontakt veröffentlicht. Föderationen verlangen einen.
settings-federation-now = Der technische Kontakt ist { $email }.
settings-operator-name = Betreiber
settings-operator-name-hint = Der offizielle Name der Organisation, die diesen Dienst betreibt.
settings-operator-url = Website des Betreibers
settings-service-description = Beschreibung des Dienstes
settings-service-description-hint = Ein Satz auf Englisch. Er kann bei der Anmeldung an der eigenen Einrichtung angezeigt werden.
settings-information-url = Seite über den Dienst
settings-technical-contact = Technischer Kontakt
settings-contact-hint = Alle Kontakte sind öffentlich. Verwenden Sie Funktionsadressen, keine persönlichen.
settings-security-contact = Sicherheitskontakt
settings-administrative-contact = Administrativer Kontakt
settings-idp-categories = Entity-Kategorien als Identitätsanbieter
settings-idp-categories-hint = Durch Leerzeichen getrennt: sirtfi, sirtfi2, research-and-scholarship, code-of-conduct oder URIs.
settings-user-view = Minuten für die Ansicht als Benutzer
settings-user-view-hint = Administratoren können die eigenen Seiten eines Benutzers höchstens 60 Minuten lang lesen. 0 schaltet dies aus.
settings-template-account-viewed = Konto von einem Administrator angesehen
settings-template-certificate-changed = Zertifikat verknüpft oder entfernt
settings-template-certificate-requested = Zertifikatsverknüpfung beantragt
settings-template-certificate-decided = Zertifikatsantrag entschieden
settings-certificate-emails = Benutzer per E-Mail über ihre Zertifikate informieren
settings-certificate-emails-hint = Benutzer erhalten eine E-Mail, wenn ein Zertifikat mit ihrem Konto verknüpft oder davon entfernt wird.
