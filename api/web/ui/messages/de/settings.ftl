# Realm settings: appearance, registration, account lifecycle, AUP and email templates.
settings-title = Einstellungen
settings-operator = Das legt Ihr Betrieb fest
settings-saved = Gespeichert: { $title }.

settings-name = Name und Logo
settings-name-now = Über jeder Seite steht „{ $name }“.
settings-display-name = Wie heißt Ihre Organisation?
settings-display-name-hint = Dieser Name steht auf jeder Seite und in E-Mails.
settings-logo = Logo
settings-logo-file = Bild
settings-logo-hint = Eine PNG-Datei mit höchstens 64 KiB. Es wird 48 Pixel hoch gezeigt.
settings-logo-save = Dieses Logo verwenden
settings-logo-remove = Logo entfernen
settings-logo-none = Bitte wählen Sie zuerst ein Bild.
settings-logo-large = Dieses Bild ist zu groß: Höchstens 64 KiB sind möglich.
settings-logo-side = Dieses Bild ist zu breit oder zu hoch: Höchstens 2048 Pixel sind möglich.
settings-logo-invalid-png = Das ist kein PNG-Bild. Die meisten Programme können eines als PNG speichern.
settings-logo-saved = Ihr Logo steht jetzt auf jeder Seite.
settings-logo-removed = Das Logo ist entfernt.

settings-help = Hilfe und Datenschutz
settings-help-now = Wer Hilfe braucht, wird an { $to } verwiesen.
settings-help-none = Die Seiten sagen noch nicht, wo es Hilfe gibt.
settings-support-email = E-Mail-Adresse für Fragen
settings-support-url = Seite mit Hilfe
settings-support-url-hint = Die Seiten verweisen darauf. Ohne sie zeigen sie die E-Mail-Adresse.
settings-privacy-url = Seite zum Datenschutz
settings-privacy-url-hint = Sie sagt, was mit den Daten der Personen geschieht. Alle Seiten verweisen darauf.

settings-joining = Beitritt
settings-registration = Wie bekommen Personen ein Konto?
settings-registration-off = Durch Einladung
settings-registration-off-hint = Niemand kann ein Konto beantragen. Sie laden Personen ein oder legen sie an.
settings-registration-approval = Auf Antrag, über den Sie entscheiden
settings-registration-approval-hint = Alle können ein Konto beantragen, und jemand entscheidet.
settings-registration-open = Auf Antrag, ohne Entscheidung
settings-registration-open-hint = Wer eine E-Mail-Adresse bestätigt, bekommt ein Konto.
settings-requests-email = Wer erfährt von neuen Anträgen?
settings-requests-email-hint = Eine E-Mail-Adresse. Ohne sie erfährt es die Administration.
settings-registration-groups = Welche Gruppen können gleich mit beantragt werden?
settings-registration-groups-hint = Volle Namen mit Kommas dazwischen: cms, cms/analysis. Wer diese Gruppen verwaltet, darf auch entscheiden.
settings-default-groups = In welche Gruppen kommen alle neuen Personen?
settings-groups-hint = Volle Namen mit Kommas dazwischen: cms, cms/analysis.
settings-no-groups = Eine Gruppe mit einem dieser Namen gibt es nicht.

settings-fields = Was Personen ausfüllen
settings-fields-now = Neben Name und E-Mail-Adresse wird gefragt nach: { $fields }.
settings-fields-none = Gefragt wird nach Name und E-Mail-Adresse.
settings-need-hidden = Wird nicht gefragt
settings-need-optional = Darf ausgefüllt werden
settings-need-mandatory = Muss ausgefüllt werden
settings-nickname = Rufname
settings-notes = Warum jemand beitreten möchte (nur bei neuen Personen)
settings-certificate = Zertifikat (nur bei neuen Personen)
settings-attribute = Ein weiteres Feld
settings-attribute-hint = Ein eigener Name, zum Beispiel orcid. Das Feld darf dann ausgefüllt werden.
settings-invalid-attribute = Ein Feld mit diesem Namen gibt es schon, oder der Name ist nicht möglich.

settings-own = Was Personen selbst ändern
settings-own-now = Im eigenen Profil ändern Personen selbst: { $fields }.
settings-own-none = Im eigenen Profil ändern Personen nichts selbst.
settings-own-name = Name
settings-own-picture = Bild
settings-own-language = Sprache
settings-own-gender = Geschlecht

settings-emails = E-Mails
settings-language = Sprache der E-Mails
settings-language-now = E-Mails sind auf { $language }, wenn jemand keine andere Sprache gewählt hat.
settings-language-none = Es ist keine Sprache gewählt. Deshalb gibt es kein neues Passwort per E-Mail.
settings-email-language = In welcher Sprache sind E-Mails?
settings-email-language-hint = Wer im Profil eine Sprache gewählt hat, bekommt diese.
settings-no-language = Keine: kein neues Passwort per E-Mail
settings-emails-change = Sprache ändern
settings-emails-texts = Was in E-Mails steht
settings-emails-own = Ihr Text
settings-email-text = Betreff und Text
settings-email-text-hint = Die erste Zeile ist der Betreff. Danach kommt eine leere Zeile, dann der Text.
settings-email-error = Zeile { $line }: { $what }
settings-email-values = Was der Text nennen kann
settings-email-preview = Vorschau
settings-email-preview-of = So sieht es aus
settings-email-reset = Zurück zum üblichen Text
settings-email-saved = Diese E-Mail hat ab jetzt Ihren Text.
settings-email-is-usual = Diese E-Mail hat wieder ihren üblichen Text.
settings-email-languages = Sprache dieser Mail

settings-factor-for = Wer einen zweiten Faktor haben muss
settings-factor-no-users = Niemand
settings-factor-no-users-hint = Alle entscheiden selbst, ob sie einen hinzufügen.
settings-factor-administrators = Die Administration
settings-factor-administrators-hint = Wer die Organisation, ihre Personen oder ihre Anwendungen verwaltet, braucht einen.
settings-factor-roles = Alle mit einer Rolle
settings-factor-roles-hint = Alle mit einer Rolle brauchen einen, auch wer nur liest oder eine Gruppe leitet.
settings-factor-all-users = Alle
settings-factor-all-users-hint = Alle brauchen ab der nächsten Anmeldung einen. Laufende Jobs laufen weiter.
settings-factor-groups = Und die Mitglieder dieser Gruppen
settings-factor-groups-now = Die Mitglieder einiger Gruppen brauchen einen.
settings-factor-shuts-out = Niemand in der Administration hat bisher einen zweiten Faktor. Fügen Sie zuerst auf Ihrer Kontoseite einen hinzu.
settings-leaving = Ausscheiden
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
settings-grace-days-hint = Darauf weist eine E-Mail hin. Leer lassen, um am Tag selbst zu sperren.
settings-unused-days = Nach wie vielen Tagen ohne Nutzung wird ein Konto gesperrt?
settings-unused-days-hint = Mindestens 30. Vorher kommt eine Warnung. Leer lassen für nie.
settings-unused-client-days = Nach wie vielen Tagen ohne Nutzung wird eine Anwendung gesperrt?
settings-removal-days = Nach wie vielen Tagen wird ein abgelaufenes Konto entfernt?
settings-removal-days-hint = Eine E-Mail kündigt es an. Leer lassen für nie.
settings-invalid-days = Bitte schreiben Sie eine ganze Zahl von Tagen, die hier möglich ist, oder nichts.
settings-invalid-email = Bitte schreiben Sie eine E-Mail-Adresse.
settings-invalid-url = Bitte schreiben Sie die Adresse einer Seite: Sie beginnt mit https://

settings-aup = Nutzungsregeln
settings-aup-none = Niemand muss etwas unterschreiben.
settings-aup-due = Alle unterschreiben bis { $day }.
settings-aup-look = So werden sie gelesen
settings-aup-history = Frühere Änderungen
settings-aup-text = Was steht in den Regeln?
settings-aup-url = Oder wo stehen sie?
settings-aup-url-hint = Die Adresse einer Seite, statt des Textes oder zusätzlich.
settings-aup-days = Wie viele Tage gilt eine Unterschrift?
settings-aup-days-hint = Leer lassen, wenn sie gilt, solange die Regeln gleich bleiben.
settings-aup-renewal = Wann wird unterschrieben?
settings-aup-usual = Innerhalb von zwei Wochen, wenn der Text oder die Adresse sich ändert
settings-aup-stay = Nicht noch einmal: Es geht nur um eine kleine Korrektur
settings-aup-by = Bis zu einem Tag, den Sie wählen
settings-aup-immediately = Sofort: Ohne Unterschrift geht es nicht weiter
settings-aup-last-day = Letzter Tag zum Unterschreiben
settings-aup-last-day-hint = Nur, wenn Sie einen Tag wählen. Zum Beispiel 31.1.2027.
settings-aup-nothing = Bitte schreiben Sie die Regeln oder die Adresse, unter der sie stehen.
settings-aup-long = Dieser Text ist zu lang oder hat unsichtbare Zeichen.
settings-aup-past = Dieser Tag ist vorbei.
settings-aup-early = Das ist möglich, sobald Ihr Betrieb ein Upgrade abgeschlossen hat.
settings-aup-question = Alle um ihre Unterschrift bitten?
settings-aup-asks = { $users } Personen werden gebeten, bis { $day } zu unterschreiben. Bis dahin geht alles weiter wie bisher.
settings-aup-stops = { $users } Personen können erst weitermachen, wenn sie unterschrieben haben.
settings-aup-shorter-question = Ältere Unterschriften erneuern lassen?
settings-aup-shorter = Unterschriften gelten ab jetzt { $days } Tage. Wer vor längerer Zeit unterschrieben hat, wird gebeten, es bis { $day } noch einmal zu tun.
settings-aup-shorter-submit = Ältere Unterschriften erneuern lassen
settings-aup-preview = Das werden sie lesen:
settings-aup-submit = Alle um ihre Unterschrift bitten
settings-aup-saved = Die Nutzungsregeln sind gespeichert.
settings-aup-remove = Regeln entfernen
settings-aup-remove-question = Nutzungsregeln entfernen?
settings-aup-remove-text = Niemand muss sie mehr unterschreiben. Wenn Sie später neue schreiben, unterschreiben alle diese.
settings-aup-removed = Es gibt jetzt keine Nutzungsregeln.

settings-signing-in = Anmeldung
settings-password-now = Passwörter haben mindestens { $length } Zeichen.
settings-session-now = Wer nichts tut, wird nach { $duration } abgemeldet.
settings-clients = Neue Anwendungen
settings-clients-no-users = Nur die Administration fügt Anwendungen hinzu.
settings-clients-users = Wer angemeldet ist, kann eigene Anwendungen hinzufügen.
settings-clients-anyone = Programme können sich selbst anmelden.
settings-address = Adresse für Anwendungen
settings-voms = VOMS

# Email template names.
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
settings-template-aup-to-sign = Bitte die Nutzungsregeln unterschreiben
settings-template-aup-signature-ends = Eine Unterschrift unter die Nutzungsregeln läuft ab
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
settings-passwords-all-users-now = Wer ein Passwort hat, kann sich damit anmelden.
settings-passwords-administrators-now = Nur Administratoren melden sich mit einem hier geführten Passwort an.
settings-passwords-administrators = Passwörter nur für Administratoren
settings-passwords-administrators-hint = Alle anderen melden sich bei einem Anbieter, über ein Verzeichnis, mit Passkey oder Zertifikat an.
settings-passwords-hidden = Das Formular für Passwörter verbergen
settings-passwords-hidden-hint = Die Anmeldeseite hat unter den Knöpfen der Anbieter einen kleinen Link dorthin.
settings-passwords-reset = Passwort per E-Mail zurücksetzen
settings-passwords-reset-hint = Erfordert einen Mailserver. Immer aktiv, wenn eine Sprache für E-Mails gewählt ist.
settings-template-subscription-off = Ein Empfänger von Ereignissen wurde abgeschaltet
