# Die Einstellungen der Organisation: Aussehen, Beitritt und Ausscheiden, Nutzungsregeln, E-Mails.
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
settings-logo-no-png = Das ist kein PNG-Bild. Die meisten Programme können eines als PNG speichern.
settings-logo-saved = Ihr Logo steht jetzt auf jeder Seite.
settings-logo-removed = Das Logo ist entfernt.

settings-help = Hilfe und Datenschutz
settings-help-now = Wer Hilfe braucht, wird an { $to } verwiesen.
settings-help-none = Die Seiten sagen noch nicht, wo es Hilfe gibt.
settings-support-mail = E-Mail-Adresse für Fragen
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
settings-requests-mail = Wer erfährt von neuen Anträgen?
settings-requests-mail-hint = Eine E-Mail-Adresse. Ohne sie erfährt es die Administration.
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
settings-no-attribute = Ein Feld mit diesem Namen gibt es schon, oder der Name ist nicht möglich.

settings-own = Was Personen selbst ändern
settings-own-now = Im eigenen Profil ändern Personen selbst: { $fields }.
settings-own-none = Im eigenen Profil ändern Personen nichts selbst.
settings-own-name = Name
settings-own-picture = Bild
settings-own-language = Sprache
settings-own-gender = Geschlecht

settings-mails = E-Mails
settings-language = Sprache der E-Mails
settings-language-now = E-Mails sind auf { $language }, wenn jemand keine andere Sprache gewählt hat.
settings-language-none = Es ist keine Sprache gewählt. Deshalb gibt es kein neues Passwort per E-Mail.
settings-mail-language = In welcher Sprache sind E-Mails?
settings-mail-language-hint = Wer im Profil eine Sprache gewählt hat, bekommt diese.
settings-no-language = Keine: kein neues Passwort per E-Mail
settings-mails-change = Sprache ändern
settings-mails-texts = Was in E-Mails steht
settings-mails-own = Ihr Text
settings-mail-text = Betreff und Text
settings-mail-text-hint = Die erste Zeile ist der Betreff. Danach kommt eine leere Zeile, dann der Text.
settings-mail-fault = Zeile { $line }: { $what }
settings-mail-values = Was der Text nennen kann
settings-mail-preview = Vorschau
settings-mail-preview-of = So sieht es aus
settings-mail-reset = Zurück zum üblichen Text
settings-mail-saved = Diese E-Mail hat ab jetzt Ihren Text.
settings-mail-is-usual = Diese E-Mail hat wieder ihren üblichen Text.
settings-mail-languages = Sprache dieser Mail

settings-factor-for = Wer einen zweiten Faktor haben muss
settings-factor-nobody = Niemand
settings-factor-nobody-hint = Alle entscheiden selbst, ob sie einen hinzufügen.
settings-factor-administrators = Die Administration
settings-factor-administrators-hint = Wer die Organisation, ihre Personen oder ihre Anwendungen verwaltet, braucht einen.
settings-factor-roles = Alle mit einer Rolle
settings-factor-roles-hint = Alle mit einer Rolle brauchen einen, auch wer nur liest oder eine Gruppe leitet.
settings-factor-everybody = Alle
settings-factor-everybody-hint = Alle brauchen ab der nächsten Anmeldung einen. Laufende Jobs laufen weiter.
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
settings-no-days = Bitte schreiben Sie eine ganze Zahl von Tagen, die hier möglich ist, oder nichts.
settings-no-mail = Bitte schreiben Sie eine E-Mail-Adresse.
settings-no-page = Bitte schreiben Sie die Adresse einer Seite: Sie beginnt mit https://

settings-rules = Nutzungsregeln
settings-rules-none = Niemand muss etwas unterschreiben.
settings-rules-due = Alle unterschreiben bis { $day }.
settings-rules-look = So werden sie gelesen
settings-rules-history = Frühere Änderungen
settings-rules-text = Was steht in den Regeln?
settings-rules-url = Oder wo stehen sie?
settings-rules-url-hint = Die Adresse einer Seite, statt des Textes oder zusätzlich.
settings-rules-days = Wie viele Tage gilt eine Unterschrift?
settings-rules-days-hint = Leer lassen, wenn sie gilt, solange die Regeln gleich bleiben.
settings-rules-renewal = Wann wird unterschrieben?
settings-rules-usual = Innerhalb von zwei Wochen, wenn der Text oder die Adresse sich ändert
settings-rules-stay = Nicht noch einmal: Es geht nur um eine kleine Korrektur
settings-rules-by = Bis zu einem Tag, den Sie wählen
settings-rules-at-once = Sofort: Ohne Unterschrift geht es nicht weiter
settings-rules-last-day = Letzter Tag zum Unterschreiben
settings-rules-last-day-hint = Nur, wenn Sie einen Tag wählen. Zum Beispiel 31.1.2027.
settings-rules-nothing = Bitte schreiben Sie die Regeln oder die Adresse, unter der sie stehen.
settings-rules-long = Dieser Text ist zu lang oder hat unsichtbare Zeichen.
settings-rules-past = Dieser Tag ist vorbei.
settings-rules-early = Das ist möglich, sobald Ihr Betrieb ein Upgrade abgeschlossen hat.
settings-rules-question = Alle um ihre Unterschrift bitten?
settings-rules-asks = { $people } Personen werden gebeten, bis { $day } zu unterschreiben. Bis dahin geht alles weiter wie bisher.
settings-rules-stops = { $people } Personen können erst weitermachen, wenn sie unterschrieben haben.
settings-rules-shorter-question = Ältere Unterschriften erneuern lassen?
settings-rules-shorter = Unterschriften gelten ab jetzt { $days } Tage. Wer vor längerer Zeit unterschrieben hat, wird gebeten, es bis { $day } noch einmal zu tun.
settings-rules-shorter-submit = Ältere Unterschriften erneuern lassen
settings-rules-preview = Das werden sie lesen:
settings-rules-submit = Alle um ihre Unterschrift bitten
settings-rules-saved = Die Nutzungsregeln sind gespeichert.
settings-rules-remove = Regeln entfernen
settings-rules-remove-question = Nutzungsregeln entfernen?
settings-rules-remove-words = Niemand muss sie mehr unterschreiben. Wenn Sie später neue schreiben, unterschreiben alle diese.
settings-rules-removed = Es gibt jetzt keine Nutzungsregeln.

settings-signing-in = Anmeldung
settings-password-now = Passwörter haben mindestens { $length } Zeichen.
settings-session-now = Wer nichts tut, wird nach { $span } abgemeldet.
settings-clients = Neue Anwendungen
settings-clients-nobody = Nur die Administration fügt Anwendungen hinzu.
settings-clients-people = Wer angemeldet ist, kann eigene Anwendungen hinzufügen.
settings-clients-anyone = Programme können sich selbst anmelden.
settings-address = Adresse für Anwendungen
settings-voms = VOMS

# Arten von E-Mails.
settings-letter-forgotten-password = Neues Passwort
settings-letter-external-sign-in = Das Konto hat hier kein Passwort
settings-letter-password-changed = Das Passwort wurde geändert
settings-letter-factor-confirm = Einrichten eines zweiten Faktors bestätigen
settings-letter-factors-changed = Zweite Faktoren wurden geändert
settings-letter-new-browser = Anmeldung aus einem neuen Browser
settings-letter-address-confirm = Neue Adresse bestätigen
settings-letter-address-changed = Die Adresse wurde geändert
settings-letter-account-created = Es gibt ein Konto für Sie
settings-letter-account-suspended = Ein Konto wurde gesperrt
settings-letter-account-restored = Ein Konto ist nicht mehr gesperrt
settings-letter-account-kind = Ein Konto gehört jetzt einem Programm oder einer Person
settings-letter-client-status = Eine Anwendung wurde gesperrt oder geht wieder
settings-letter-registration-confirm = Adresse für ein Konto bestätigen
settings-letter-registration-known = Mit dieser Adresse gibt es schon ein Konto
settings-letter-registration-approved = Ein Antrag auf ein Konto wurde angenommen
settings-letter-registration-refused = Ein Antrag auf ein Konto wurde abgelehnt
settings-letter-registration-similar = Haben Sie dieses Konto schon?
settings-letter-requests-waiting = Anfragen warten auf eine Entscheidung
settings-letter-group-approved = Willkommen in einer Gruppe
settings-letter-group-refused = Eine Anfrage für eine Gruppe wurde abgelehnt
settings-letter-group-requests-old = Anfragen für Gruppen warten seit Tagen
settings-letter-membership-ends = Die Zeit in einer Gruppe endet bald
settings-letter-memberships-end = Die Zeit von Mitgliedern einer Gruppe endet bald
settings-letter-invitation = Einladung
settings-letter-invitation-claimed = Jemand möchte eine Einladung an eine andere Adresse nutzen
settings-letter-invitation-allowed = Eine Einladung an eine andere Adresse darf genutzt werden
settings-letter-rules-to-sign = Bitte die Nutzungsregeln unterschreiben
settings-letter-rules-signature-ends = Eine Unterschrift unter die Nutzungsregeln läuft ab
settings-letter-account-ends = Ein Konto endet bald
settings-letter-account-in-grace = Ein Konto ist abgelaufen und geht noch einige Tage
settings-letter-account-unused = Ein Konto wurde lange nicht genutzt
settings-letter-account-ended = Ein Konto ist abgelaufen
settings-letter-account-removed = Ein Konto wurde entfernt
settings-letter-client-unused = Eine Anwendung wurde lange nicht genutzt
settings-letter-client-ended = Eine Anwendung ist abgelaufen
settings-letter-ends-waiting = Viele Konten oder Anwendungen laufen aus
settings-passwords = Passwörter
settings-passwords-everybody-now = Wer ein Passwort hat, kann sich damit anmelden.
settings-passwords-administrators-now = Nur Administratoren melden sich mit einem hier geführten Passwort an.
settings-passwords-administrators = Passwörter nur für Administratoren
settings-passwords-administrators-hint = Alle anderen melden sich bei einem Anbieter, über ein Verzeichnis, mit Passkey oder Zertifikat an.
settings-passwords-hidden = Das Formular für Passwörter verbergen
settings-passwords-hidden-hint = Die Anmeldeseite hat unter den Knöpfen der Anbieter einen kleinen Link dorthin.
settings-letter-receiver-off = Ein Empfänger von Ereignissen wurde abgeschaltet
