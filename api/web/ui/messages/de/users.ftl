# The user list and bulk actions.
users-title = Personen
users-new = Person hinzufügen
users-search = Name, Benutzername, Adresse oder Zertifikat
users-search-names = Name oder Benutzername
users-filter = Welche Personen
users-only-all = Alle
users-only-suspended = Gesperrt
users-only-role = Mit einer Rolle
users-only-ending = Enden bald
# Parts of the result summary, joined by commas: "12 people, suspended, with “vogt”".
users-count =
    { $count ->
        [0] Niemand
        [one] 1 Person
       *[other] { $number } Personen
    }
users-count-many = Mehr als { $number } Personen
users-count-suspended = gesperrt
users-count-role = mit einer Rolle
users-count-ending = deren Konto in den nächsten zwei Wochen endet
users-count-search = mit „{ $search }“
users-order = Reihenfolge
users-by-name = Nach Namen
users-by-user-name = Nach Benutzernamen
users-by-newest = Neueste zuerst
users-since = Mitglied seit
users-note-suspended = gesperrt
users-note-ended = beendet am { $day }
users-note-ends = bis { $day }

users-choose = Mehrere auswählen
users-choose-end = Zurück zur Liste
users-pick = { $name } auswählen
users-all = Alle, die die Liste findet: { $users }
users-suspend = Sperren
users-resume = Wieder zulassen
users-join = In eine Gruppe aufnehmen
users-leave = Aus einer Gruppe nehmen
users-end = Letzten Tag festlegen

users-ask-suspend-one = { $name } sperren?
users-ask-suspend =
    { $count ->
        [one] 1 Person sperren?
       *[other] { $number } Personen sperren?
    }
users-ask-resume-one = { $name } wieder zulassen?
users-ask-resume =
    { $count ->
        [one] 1 Person wieder zulassen?
       *[other] { $number } Personen wieder zulassen?
    }
users-ask-join-one = In welche Gruppe kommt { $name }?
users-ask-join =
    { $count ->
        [one] In welche Gruppe kommt 1 Person?
       *[other] In welche Gruppe kommen { $number } Personen?
    }
users-ask-leave-one = { $name } aus einer Gruppe nehmen?
users-ask-leave =
    { $count ->
        [one] 1 Person aus einer Gruppe nehmen?
       *[other] { $number } Personen aus einer Gruppe nehmen?
    }
users-ask-end-one = Bis wann ist { $name } Mitglied?
users-ask-end =
    { $count ->
        [one] Bis wann ist 1 Person Mitglied?
       *[other] Bis wann sind { $number } Personen Mitglieder?
    }
users-ask-these = Es sind { $names }.
users-ask-all = Das gilt für alle, die die Liste findet: { $users }.
users-ask-changed = Die Liste hat sich geändert, seit Sie gefragt wurden. So ist sie jetzt.
users-ask-left = Für die anderen war noch keine Zeit.
users-ask-suspended-one = Die Anmeldung ist nicht möglich, bis Sie das Konto wieder zulassen.
users-ask-suspended = Alle werden abgemeldet und können sich nicht anmelden, bis Sie sie wieder zulassen. Anwendungen verlieren den Zugriff.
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
users-last-day-hint = Zum Beispiel 2027-01-31. Lassen Sie das Feld leer, wenn es keinen gibt.
users-need-group = Wählen Sie eine Gruppe.

users-done-suspend-one = { $name } ist gesperrt.
users-done-suspend =
    { $count ->
        [one] 1 Person ist gesperrt.
       *[other] { $number } Personen sind gesperrt.
    }
users-done-resume-one = { $name } kann sich wieder anmelden.
users-done-resume =
    { $count ->
        [one] 1 Person kann sich wieder anmelden.
       *[other] { $number } Personen können sich wieder anmelden.
    }
users-done-join-one = { $name } ist in der Gruppe.
users-done-join =
    { $count ->
        [one] 1 Person ist jetzt in der Gruppe.
       *[other] { $number } Personen sind jetzt in der Gruppe.
    }
users-done-leave-one = { $name } ist nicht mehr in der Gruppe.
users-done-leave =
    { $count ->
        [one] 1 Person ist nicht mehr in der Gruppe.
       *[other] { $number } Personen sind nicht mehr in der Gruppe.
    }
users-done-end-one = Der letzte Tag von { $name } ist geändert.
users-done-end =
    { $count ->
        [one] Der letzte Tag von 1 Person ist geändert.
       *[other] Der letzte Tag von { $number } Personen ist geändert.
    }
users-was-so = Es war schon alles so.
users-back = Alles ist wieder wie vorher.
users-none-chosen = Es war niemand ausgewählt, und nichts ist geschehen.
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
        [one] 1 Person konnte nicht zurückgebracht werden.
       *[other] { $count } Personen konnten nicht zurückgebracht werden.
    }

# The user detail page.
user-edit = Angaben ändern
user-suspended = Gesperrt seit { $day }.
user-ended = Das Konto endete am { $day }.
user-temporary-password = Das Passwort ist vorläufig: Bei der nächsten Anmeldung wird ein neues gewählt.
user-has-to-sign = Bei der nächsten Anmeldung sind die Nutzungsregeln zu unterschreiben.
user-needs-factor = Die Person muss bei der nächsten Anmeldung einen zweiten Faktor hinzufügen.
user-passkeys = { $count ->
    [one] { $count } Passkey
   *[other] { $count } Passkeys
}
user-reset-factors = Alle zweiten Faktoren entfernen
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
user-roles = Rollen
user-role-reader = Leserecht
user-role-reader-gives = sieht alles und ändert nichts
user-role-auditor = Revision
user-role-auditor-gives = sieht alles, auch was geschehen ist
user-role-user-administrator = Verwaltung der Personen
user-role-user-administrator-gives = kümmert sich um Personen und Gruppen
user-role-applications = Verwaltung der Anwendungen
user-role-applications-gives = kümmert sich um Anwendungen
user-role-administrator = Verwaltung
user-role-administrator-gives = darf hier alles
user-role-managing = Leitung einer Gruppe
user-role-manager-gives = kümmert sich um die Gruppe und die darunter
user-role-manager = Leitung von { $group }
user-role-by = durch die Gruppe { $group }
user-revoke-role = Entziehen: { $role }
user-signing-in = Anmeldung
user-password-forbidden = keines: Anmeldung über einen anderen Dienst
user-password-none = noch keines
user-email-link = Link für ein neues senden
user-show-link = Link zum Weitergeben zeigen
user-certificate-ended = abgelaufen
user-unlink = { $what } trennen
user-sessions =
    { $count ->
        [0] Nirgends angemeldet
        [one] An einer Stelle angemeldet
       *[other] An { $count } Stellen angemeldet
    }
user-last-login = zuletzt am { $day }
user-applications = Anwendungen
user-access-since = erlaubt am { $day }
user-application-own = kümmert sich darum
user-revoke-access = { $application } den Zugriff entziehen
user-attributes = Attribute
user-labels = Etiketten
user-remove-note = { $name } entfernen
user-account = Konto
user-ends = Der letzte Tag ist der { $day }
user-aup-signed = Nutzungsregeln unterschrieben am { $day }
user-aup-former = eine frühere Fassung
user-aup-unsigned = Nutzungsregeln nicht unterschrieben
user-ask-again = Erneut unterschreiben lassen
user-sign-for = Als unterschrieben vermerken
user-delete = Konto löschen
user-erase = Alle Daten löschen
user-more = Etwas hinzufügen
user-more-hint = Rollen, Zertifikate, Schlüssel, andere Anmeldungen, Attribute, Etiketten
user-give-role = Rolle geben
user-add-certificate = Zertifikat hinzufügen
user-add-key = SSH-Schlüssel hinzufügen
user-add-login = Andere Anmeldung verbinden
user-set-attribute = Attribut setzen
user-set-label = Etikett setzen
user-history = Was mit diesem Konto geschehen ist

# Forms and confirmation prompts on the user detail page.
user-add = Hinzufügen
user-give = Geben
user-revoke = Entziehen
user-unlink-it = Trennen
user-ask-end-access = { $name } überall abmelden?
user-ask-revoke = Dieser Anwendung den Zugriff auf das Konto von { $name } entziehen?
user-ask-certificate = Ein Zertifikat von { $name }
user-ask-key = Ein SSH-Schlüssel von { $name }
user-ask-login = Eine andere Anmeldung von { $name }
user-ask-unlink = Vom Konto von { $name } trennen?
user-ask-role = Welche Rolle bekommt { $name }?
user-ask-revoke-role = { $name } diese Rolle entziehen?
user-ask-sign-again = { $name } die Nutzungsregeln erneut unterschreiben lassen?
user-ask-sign-for = Hat { $name } die Nutzungsregeln anderswo unterschrieben?
user-ask-attribute = Ein Attribut von { $name }
user-ask-label = Ein Etikett von { $name }
user-ask-delete = Das Konto von { $name } löschen?
user-ask-erase = Alles löschen, was über { $name } bekannt ist?
user-means-end-access = Auch Anwendungen verlieren den Zugriff. Das Passwort bleibt.
user-means-revoke = Bei der nächsten Anmeldung fragt sie wieder danach.
user-means-unlink = Damit ist dann keine Anmeldung mehr möglich.
user-means-revoke-role = Dabei enden alle Sitzungen des Kontos.
user-means-sign-again = Bis dahin bekommt das Konto nichts Neues.
user-means-attribute = Anwendungen können es sehen.
user-means-delete = Das lässt sich nicht zurücknehmen. Im Verlauf bleibt das Konto genannt.
user-means-erase = Das lässt sich nicht zurücknehmen. Namen, Adressen und alles andere hier werden gelöscht, auch im Verlauf und in wartenden Mails. Niemand sonst bekommt den Benutzernamen.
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
user-login-kind = Welche Art von Anmeldung ist es?
user-login-issuer = Aussteller
user-login-issuer-hint = Die Adresse des Anbieters oder seine Entity-ID.
user-login-subject = Kennung
user-login-subject-hint = Wie der Anbieter diese Person nennt.
user-role = Rolle
user-role-group = Gruppe, für eine Leitung
user-role-until = Letzter Tag
user-role-until-hint = Zum Beispiel 2027-01-31. Lassen Sie das Feld leer, wenn die Rolle nicht endet.
user-signed-on = Unterschrieben am
user-signed-on-hint = Zum Beispiel 2027-01-31. Lassen Sie das Feld für heute leer.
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
user-done-ask-again = Die Nutzungsregeln sind erneut zu unterschreiben.
user-done-sign-for = Die Unterschrift ist vermerkt.
user-done-note = Das ist gespeichert.
user-done-emailed = Ein Link für ein neues Passwort ging an { $address }.
user-done-delete = Das Konto von { $name } ist gelöscht.
user-done-erase = { $name } ist gelöscht. Die letzten Spuren verschwinden in einigen Minuten.
user-not-taken = Das gehört schon zu einem anderen Konto.
user-not-erased = Das gehörte jemandem, dessen Daten gelöscht wurden. Der Betrieb kann es wieder freigeben.
user-not-last = Die Organisation hätte niemanden mehr, der sie verwaltet. Geben Sie zuerst jemand anderem diese Rolle.
user-not-held = Die Rolle gilt unbefristet. Entziehen Sie sie, bevor Sie sie befristet geben.
user-not-yet = Das ist noch nicht möglich: Die Server der Organisation werden gerade aktualisiert.
user-not-active = Das Konto ist gesperrt oder beendet, ein Link würde nicht gelten.
user-not-emailed = Es kann keine Mail gesendet werden. Zeigen Sie stattdessen einen Link und geben Sie ihn weiter.
user-not-ruled = Es gibt keine Nutzungsregeln.
user-not-possible = Das passt hier nicht. Bitte prüfen Sie es.
user-name-taken = Jemand hat diesen Benutzernamen.
user-email-taken = Jemand hat diese Adresse.

user-link-copy = Link kopieren
user-link-title = Ein Link für { $name }
user-link-text = Wer ihn öffnet, wählt das Passwort dieses Kontos. Er gilt einmal, bis { $until }, und wird nur jetzt gezeigt.
user-link-done = Fertig

# The profile form.
user-details = Weitere Angaben
user-shown-name = Angezeigter Name
user-language = Sprache
user-external-id = Kennung anderswo
user-program = Dies ist das Konto eines Programms

# The form for creating a user.
user-new-submit = Konto anlegen
user-new-user-name-hint = Lassen Sie das Feld leer, um ihn aus der Adresse zu bilden.
user-new-need-user-name = Die Adresse ergibt keinen Benutzernamen. Bitte wählen Sie einen.
user-new-link = Wie kommt der Link für das erste Passwort an?
user-new-email = Per Mail
user-new-show = Sie geben ihn weiter
user-new-show-hint = er wird gleich gezeigt und gilt eine Stunde
user-new-created = Das Konto ist angelegt.
user-new-emailed = Das Konto ist angelegt. Der Link für ein Passwort ging an { $address }.
user-new-not-emailed = Das Konto ist angelegt, aber es konnte keine Mail gesendet werden. Zeigen Sie stattdessen einen Link und geben Sie ihn weiter.
