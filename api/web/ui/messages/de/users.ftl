# The user list and bulk actions.
users-title = Benutzer
users-lead = Alle Konten dieser Organisation.
users-new = Benutzer hinzufügen
users-import = Importieren
users-invite = Benutzer einladen
users-cancel = Abbrechen
users-search = Name, E-Mail oder Zertifikat
users-search-names = Name oder Benutzername
users-filter = Benutzerkategorien
users-only-expired = Abgelaufen
users-only-all = Alle
users-only-suspended = Gesperrt
users-only-role = Admin-Rollen
users-only-ending = Läuft bald ab
# Parts of the result summary, joined by commas: "12 people, suspended, with “vogt”".
users-count =
    { $count ->
        [0] Keine Benutzer
        [one] 1 Benutzer
       *[other] { $number } Benutzer
    }
users-count-many = Mehr als { $number } Benutzer
users-count-suspended = gesperrt
users-count-role = mit Admin-Rolle
users-count-expired = abgelaufen
users-count-ending = deren Konto in den nächsten zwei Wochen endet
users-count-search = mit „{ $search }“
users-count-group = in { $group }
users-order = Reihenfolge
users-group-too-large = Diese Gruppe ist für einen Filter zu groß. Ihre eigene Seite zeigt die Mitglieder.
users-group-filter = Nach Gruppe filtern
users-by-name = Nach Nachname
users-by-expiry = Nach Ablaufdatum
users-empty = Keine passenden Benutzer
users-empty-category = Hier erscheinen Benutzer, die zur gewählten Kategorie und Gruppe passen.
users-empty-hint = Versuchen Sie einen kürzeren Suchtext oder eine andere Kategorie.
users-method = Anmeldung mit
users-last-sign-in = Letzte Anmeldung
users-never = Nie
users-status = Status
users-status-active = Aktiv
users-status-suspended = Gesperrt
users-status-expired = Abgelaufen
users-status-expiring = Läuft in { $duration } ab
users-status-grace = Nachfrist
users-status-unconfirmed = Nicht bestätigt
users-status-delayed = Vorübergehend blockiert
users-status-aup = Richtlinie offen
users-status-action = Aktion erforderlich
users-status-no-method = Nicht eingerichtet
users-by-user-name = Nach Benutzername
users-by-newest = Neueste zuerst

users-pick = { $name } auswählen
users-select = Auswählen
users-actions = Aktionen
users-selected = Ausgewählte Benutzer
users-all = Auf alle Treffer anwenden: { $users }
users-suspend = Sperren
users-resume = Wieder zulassen
users-join = In eine Gruppe aufnehmen
users-leave = Aus einer Gruppe nehmen
users-end = Ablaufdatum festlegen

users-ask-suspend-one = { $name } sperren?
users-ask-suspend =
    { $count ->
        [one] 1 Benutzer sperren?
       *[other] { $number } Benutzer sperren?
    }
users-ask-resume-one = { $name } wieder zulassen?
users-ask-resume =
    { $count ->
        [one] 1 Benutzer wieder zulassen?
       *[other] { $number } Benutzer wieder zulassen?
    }
users-ask-join-one = In welche Gruppe kommt { $name }?
users-ask-join =
    { $count ->
        [one] In welche Gruppe kommt 1 Benutzer?
       *[other] In welche Gruppe kommen { $number } Benutzer?
    }
users-ask-leave-one = { $name } aus einer Gruppe nehmen?
users-ask-leave =
    { $count ->
        [one] 1 Benutzer aus einer Gruppe nehmen?
       *[other] { $number } Benutzer aus einer Gruppe nehmen?
    }
users-ask-end-one = Bis wann ist { $name } Mitglied?
users-ask-end =
    { $count ->
        [one] Bis wann ist 1 Benutzer Mitglied?
       *[other] Bis wann sind { $number } Benutzer Mitglieder?
    }
users-ask-these = Es sind { $names }.
users-ask-all = Das gilt für alle, die die Liste findet: { $users }.
users-ask-changed = Die Liste hat sich geändert, seit Sie gefragt wurden. So ist sie jetzt.
users-ask-left = Für die anderen war noch keine Zeit.
users-ask-suspended-one = Die Anmeldung ist nicht möglich, bis Sie das Konto wieder zulassen.
users-ask-suspended = Alle Sitzungen enden, und die Anmeldung ist nicht möglich, bis Sie sie wieder zulassen. Anwendungen verlieren den Zugriff.
users-ask-sessions =
    { $count ->
        [one] 1 Sitzung endet.
       *[other] { $count } Sitzungen enden.
    }
users-ask-applications =
    { $count ->
        [one] 1 Anwendung verliert den Zugriff.
       *[other] { $count } Anwendungen verlieren den Zugriff.
    }
users-ask-resume-means = Die Anmeldung ist wieder möglich. Was beendet wurde, bleibt beendet.
users-ask-end-means = Danach ist keine Anmeldung mehr möglich.
users-group = Gruppe
users-last-day = Letzter Tag
users-last-day-hint = Leer lassen, wenn das Konto nicht abläuft.
users-unknown-group = Keine Gruppe hat diesen Namen. Wählen Sie einen der Treffer.
users-need-group = Wählen Sie eine Gruppe.

users-done-suspend-one = { $name } ist gesperrt.
users-done-suspend =
    { $count ->
        [one] 1 Benutzer ist gesperrt.
       *[other] { $number } Benutzer sind gesperrt.
    }
users-done-resume-one = { $name } kann sich wieder anmelden.
users-done-resume =
    { $count ->
        [one] 1 Benutzer kann sich wieder anmelden.
       *[other] { $number } Benutzer können sich wieder anmelden.
    }
users-done-join-one = { $name } ist in der Gruppe.
users-done-join =
    { $count ->
        [one] 1 Benutzer ist jetzt in der Gruppe.
       *[other] { $number } Benutzer sind jetzt in der Gruppe.
    }
users-done-leave-one = { $name } ist nicht mehr in der Gruppe.
users-done-leave =
    { $count ->
        [one] 1 Benutzer ist nicht mehr in der Gruppe.
       *[other] { $number } Benutzer sind nicht mehr in der Gruppe.
    }
users-done-end-one = Der letzte Tag von { $name } ist geändert.
users-done-end =
    { $count ->
        [one] Der letzte Tag von 1 Benutzer ist geändert.
       *[other] Der letzte Tag von { $number } Benutzern ist geändert.
    }
users-was-so = Es war schon alles so.
users-back = Alles ist wieder wie vorher.
users-none-chosen = Es wurden keine Benutzer ausgewählt.
users-none-to-suspend = Hier ist niemand, den Sie sperren könnten.
users-none-to-resume = Hier ist niemand gesperrt.
users-gone = Hier ist niemand mehr.
users-not-allowed = { $name }: Das dürfen Sie für dieses Konto nicht.
users-not-last = { $name }: Die Organisation hätte niemanden mehr, der sie verwaltet.
users-not-many = { $name }: Das wären zu viele Gruppen.
users-not-gone = { $name }: nicht mehr vorhanden.
users-not-possible = { $name }: Das ist nicht möglich.
users-not-known = { $name }: Es steht noch nicht fest, ob es geschehen ist.
users-not-now = { $name }: Das ging gerade nicht. Bitte versuchen Sie es noch einmal.
users-not-more = Und { $number } weitere.
users-not-back =
    { $count ->
        [one] 1 Benutzer konnte nicht zurückgebracht werden.
       *[other] { $count } Benutzer konnten nicht zurückgebracht werden.
    }

# The user detail page.
user-edit = Profil bearbeiten
user-facts = Details
user-view-all = Alle anzeigen
user-suspended = Gesperrt seit { $day }
user-ended = Abgelaufen am { $day }
user-temporary-password = Das Passwort ist vorläufig: Bei der nächsten Anmeldung wird ein neues gewählt.
user-has-to-sign = Die Nutzungsrichtlinie muss akzeptiert werden. Bis dahin gibt es keine neuen Tokens.
user-needs-factor = Die Person muss bei der nächsten Anmeldung einen zweiten Faktor hinzufügen.
user-passkeys = { $count ->
    [one] { $count } Passkey
   *[other] { $count } Passkeys
}
user-reset-factors = MFA zurücksetzen
user-ask-reset-factors = Alle zweiten Faktoren von { $name } entfernen?
user-means-reset-factors = Die Person wird abgemeldet, und danach reicht ihr Passwort, um hereinzukommen oder einen neuen Faktor hinzuzufügen. Vergewissern Sie sich, dass sie selbst darum bittet: Rufen Sie zurück.
user-done-reset-factors = Die zweiten Faktoren sind entfernt.
user-incomplete = Einige Angaben fehlen. Nach ihnen wird bei der nächsten Anmeldung gefragt.
user-folded = { $count } Einträge
user-groups = Gruppen
user-groups-none = In keiner Gruppe.
user-group-from = ab { $day }
user-group-until = bis { $day }
user-leave = Aus { $group } entfernen
user-roles = Admin-Rollen
user-roles-none = Keine Admin-Rollen.
user-app-roles = Anwendungsrollen
user-app-roles-none = Keine. Rollen werden auf der Seite der jeweiligen Anwendung vergeben.
user-role-reader = Leserecht
user-role-reader-gives = Sieht alles außer dem Audit-Protokoll
user-role-auditor = Revision
user-role-auditor-gives = Sieht alles, auch das Audit-Protokoll
user-role-user-administrator = Benutzerverwaltung
user-role-user-administrator-gives = Verwaltet Benutzer und Gruppen
user-role-applications = Anwendungsverwaltung
user-role-applications-gives = Verwaltet Anwendungen
user-role-administrator = Verwaltung
user-role-administrator-gives = Hat alle Berechtigungen
user-role-managing = Leitung einer Gruppe
user-role-manager-gives = Verwaltet eine Gruppe und ihre Untergruppen
user-role-manager = Leitung von { $group }
user-role-by = durch die Gruppe { $group }
user-role-included = enthalten in { $role }
user-revoke-role = Entziehen: { $role }
user-signing-in = Anmeldemethoden
user-password-forbidden = Von der Identitätsquelle nicht erlaubt
user-password-none = Nicht festgelegt
user-password-set = Festgelegt
user-password-directory = Wird vom Verzeichnis geprüft
user-email-link = Passwort-Link senden
user-show-link = Passwort-Link anzeigen
user-certificate-ended = abgelaufen
user-unlink = { $what } trennen
user-sessions =
    { $count ->
        [one] 1 aktive Sitzung
       *[other] { $count } aktive Sitzungen
    }
user-last-login = Letzte Anmeldung am { $day }
user-applications = Anwendungen
user-access-since = erlaubt am { $day }
user-application-own = kümmert sich darum
user-revoke-access = { $application } den Zugriff entziehen
user-emails = Gesendete E-Mails
user-emails-none = Keine aktuellen E-Mails.
user-attributes = Attribute
user-attribute-self-entered = Selbst eingegeben und nicht bestätigt
user-labels = Etiketten
user-remove-note = { $name } entfernen
user-account = Konto
user-ends = Läuft am { $day } ab
user-no-expiry = Kein Ablaufdatum
user-aup-signed = Akzeptiert am { $day }
user-aup-former = eine frühere Fassung
user-aup-unsigned = Nicht akzeptiert
user-ask-again = Erneut unterschreiben lassen
user-sign-for = Als unterschrieben vermerken
user-danger = Gefahrenbereich
user-suspend = Konto sperren
user-suspend-hint = Verhindert die Anmeldung und widerruft alle Tokens. Sie können das Konto später wieder zulassen.
user-delete = Konto löschen
user-delete-button = Löschen
user-delete-hint = Entfernt das Konto und seine Mitgliedschaften endgültig.
user-erase = Personenbezogene Daten tilgen
user-erase-button = Tilgen
user-erase-hint = Löscht das Konto und entfernt den Benutzer auch aus dem Audit-Protokoll. Das lässt sich nicht zurücknehmen.
user-more = Mehr
user-give-role = Rolle geben
user-add-certificate = Zertifikat hinzufügen
user-add-key = SSH-Schlüssel hinzufügen
user-add-login = Externes Konto verknüpfen
user-set-attribute = Attribut setzen
user-set-label = Etikett setzen
user-history = Audit-Protokoll anzeigen

# Forms and confirmation prompts on the user detail page.
user-add = Hinzufügen
user-give = Geben
user-revoke = Entziehen
user-unlink-it = Trennen
user-ask-end-access = { $name } überall abmelden?
user-ask-revoke = Dieser Anwendung den Zugriff auf das Konto von { $name } entziehen?
user-ask-remove-device = Ein vertrauenswürdiges Gerät von { $name } entfernen?
user-ask-certificate = Ein Zertifikat von { $name }
user-ask-key = Ein SSH-Schlüssel von { $name }
user-ask-login = Eine andere Anmeldung von { $name }
user-ask-unlink = Vom Konto von { $name } trennen?
user-ask-role = Welche Rolle bekommt { $name }?
user-ask-revoke-role = { $name } diese Rolle entziehen?
user-ask-sign-again = Soll { $name } die Nutzungsrichtlinie erneut akzeptieren?
user-ask-sign-for = Hat { $name } die Nutzungsrichtlinie anderswo akzeptiert?
user-ask-attribute = Ein Attribut von { $name }
user-ask-label = Ein Etikett von { $name }
user-ask-delete = Das Konto von { $name } löschen?
user-ask-erase = Alles löschen, was über { $name } bekannt ist?
user-means-end-access = Auch Anwendungen verlieren den Zugriff. Das Passwort bleibt.
user-means-revoke = Bei der nächsten Anmeldung fragt sie wieder danach.
user-trusted-until = Vertrauenswürdiges Gerät bis { $day }
user-remove-device = { $device } nicht mehr vertrauen
user-means-remove-device = Die nächste Anmeldung auf diesem Gerät verlangt den zweiten Faktor. Sitzungen, die darauf den zweiten Faktor übersprungen haben, werden abgemeldet. Wenn das Gerät verloren ist, melden Sie die Person außerdem überall ab.
user-means-unlink = Damit ist dann keine Anmeldung mehr möglich.
user-means-revoke-manager = Die Berechtigungen dieser Rolle entfallen sofort. Die Sitzungen enden nur, wenn die Rolle befristet ist.
user-means-revoke-role = Dabei enden alle Sitzungen des Kontos.
user-means-sign-again = Bis dahin bekommt das Konto nichts Neues.
user-means-attribute = Anwendungen können es sehen.
user-means-delete = Das lässt sich nicht zurücknehmen. Im Audit-Protokoll bleibt das Konto genannt.
user-means-erase = Das lässt sich nicht zurücknehmen. Namen, Adressen und alles andere hier werden gelöscht, auch im Audit-Protokoll und in wartenden Mails. Niemand sonst bekommt den Benutzernamen.
user-loses-groups =
    { $count ->
        [one] 1 Gruppe verliert ein Mitglied.
       *[other] { $count } Gruppen verlieren ein Mitglied.
    }
user-loses-identities =
    { $count ->
        [one] 1 Zertifikat, Schlüssel oder andere Anmeldung entfällt.
       *[other] { $count } Zertifikate, Schlüssel und andere Anmeldungen entfallen.
    }
user-loses-own =
    { $count ->
        [one] 1 Anwendung verliert jemanden, der sich um sie kümmert.
       *[other] { $count } Anwendungen verlieren jemanden, der sich um sie kümmert.
    }
user-certificate = Zertifikat
user-certificate-hint = Der Text, der mit -----BEGIN CERTIFICATE----- beginnt
user-names-hint = Ohne den Text genügen die beiden Namen.
user-key = Öffentlicher Schlüssel
user-key-hint = Eine Zeile, wie in id_ed25519.pub
user-login-kind = Protokoll
user-login-issuer = Aussteller
user-login-issuer-hint = Die Adresse des Anbieters oder seine Entity-ID.
user-login-subject = Kennung
user-login-subject-hint = Wie der Anbieter diese Person nennt.
user-role = Rolle
user-role-group = Gruppe, für eine Leitung
user-role-not-for-group = Diese Rolle gilt für die ganze Organisation. Entfernen Sie die Gruppe oder wählen Sie die Rolle für eine Gruppe.
user-role-until = Letzter Tag
user-role-until-hint = Für eine unbefristete Rolle leer lassen.
user-signed-on = Unterschrieben am
user-signed-on-hint = Für heute leer lassen.
user-note-name = Name
user-note-value = Wert
user-label-hint = Zum Beispiel site, oder mit einem Präfix: example.org/site

# Results of actions on a user.
user-done-profile = Die Angaben sind gespeichert.
user-done-added = Es gehört jetzt zum Konto.
user-done-unlinked = Es ist getrennt.
user-done-role = Die Rolle ist gegeben.
user-done-role-revoked = Die Rolle ist entzogen.
user-done-end-access = Alle Sitzungen und Token sind beendet.
user-done-ask-again = Die Nutzungsrichtlinie muss erneut akzeptiert werden.
user-done-sign-for = Die Unterschrift ist vermerkt.
user-done-note = Das ist gespeichert.
user-done-emailed = Ein Link für ein neues Passwort ging an { $address }.
user-done-delete = Das Konto von { $name } ist gelöscht.
user-done-erase = { $name } ist gelöscht. Die letzten Spuren verschwinden in einigen Minuten.
user-not-taken = Das gehört schon zu einem anderen Konto.
user-not-taken-saml = Diese Kennung gehört schon zu einem anderen Konto, möglicherweise in anderer Schreibweise, etwa mit anderer Groß- und Kleinschreibung.
user-not-erased = Das gehörte jemandem, dessen Daten gelöscht wurden. Der Betrieb kann es wieder freigeben.
user-not-last = Die Organisation hätte niemanden mehr, der sie verwaltet. Geben Sie zuerst jemand anderem diese Rolle.
user-not-held = Die Rolle gilt unbefristet. Entziehen Sie sie, bevor Sie sie befristet geben.
user-not-yet = Das ist noch nicht möglich: Die Server der Organisation werden gerade aktualisiert.
user-not-active = Das Konto ist gesperrt oder beendet, ein Link würde nicht gelten.
user-not-emailed = Es kann keine Mail gesendet werden. Zeigen Sie stattdessen einen Link und geben Sie ihn weiter.
user-not-ruled = Es gibt keine Nutzungsrichtlinie.
user-not-possible = Das passt hier nicht. Bitte prüfen Sie es.
user-name-taken = Jemand hat diesen Benutzernamen.
user-email-taken = Jemand hat diese Adresse.

user-link-title = Ein Link für { $name }
user-link-label = Passwort-Link
user-link-text = Wer ihn öffnet, wählt das Passwort dieses Kontos. Er gilt einmal, bis { $until }, und wird nur jetzt gezeigt.
user-link-done = Fertig

# The profile form.
user-details = Weitere Angaben
user-shown-name = Anzeigename
user-language = Sprache
user-external-id = Externe ID
user-program = Dienstkonto

# The form for creating a user.
user-new-submit = Benutzer anlegen
user-new-lead = Der Benutzer wählt sein Passwort über einen Link selbst.
user-new-user-name-hint = Lassen Sie das Feld leer, um ihn aus der Adresse zu bilden.
user-new-need-user-name = Die Adresse ergibt keinen Benutzernamen. Bitte wählen Sie einen.
user-new-link = Passwort-Link
user-new-email = Per Mail
user-new-show = Sie geben ihn weiter
user-new-show-hint = er wird gleich gezeigt und gilt eine Stunde
user-new-created = Das Konto ist angelegt.
user-new-emailed = Das Konto ist angelegt. Der Link für ein Passwort ging an { $address }.
user-new-not-emailed = Das Konto ist angelegt, aber es konnte keine Mail gesendet werden. Zeigen Sie stattdessen einen Link und geben Sie ihn weiter.
