# Alle Personen, und was mit mehreren von ihnen geschieht.
people-title = Personen
people-new = Person hinzufügen
people-search = Name, Benutzername, Adresse oder Zertifikat
people-search-names = Name oder Benutzername
people-filter = Welche Personen
people-only-all = Alle
people-only-suspended = Gesperrt
people-only-role = Mit einer Rolle
people-only-ending = Enden bald
# Mit Kommas verbunden: „12 Personen, gesperrt, mit „vogt““.
people-count =
    { $count ->
        [0] Niemand
        [one] 1 Person
       *[other] { $number } Personen
    }
people-count-many = Mehr als { $number } Personen
people-count-suspended = gesperrt
people-count-role = mit einer Rolle
people-count-ending = deren Konto in den nächsten zwei Wochen endet
people-count-search = mit „{ $search }“
people-order = Reihenfolge
people-by-name = Nach Namen
people-by-user-name = Nach Benutzernamen
people-by-newest = Neueste zuerst
people-since = Mitglied seit
people-note-suspended = gesperrt
people-note-ended = beendet am { $day }
people-note-ends = bis { $day }

people-choose = Mehrere auswählen
people-choose-end = Zurück zur Liste
people-pick = { $name } auswählen
people-all = Alle, die die Liste findet: { $people }
people-suspend = Sperren
people-let-in = Wieder zulassen
people-join = In eine Gruppe aufnehmen
people-leave = Aus einer Gruppe nehmen
people-end = Letzten Tag festlegen

people-ask-suspend-one = { $name } sperren?
people-ask-suspend =
    { $count ->
        [one] 1 Person sperren?
       *[other] { $number } Personen sperren?
    }
people-ask-let-in-one = { $name } wieder zulassen?
people-ask-let-in =
    { $count ->
        [one] 1 Person wieder zulassen?
       *[other] { $number } Personen wieder zulassen?
    }
people-ask-join-one = In welche Gruppe kommt { $name }?
people-ask-join =
    { $count ->
        [one] In welche Gruppe kommt 1 Person?
       *[other] In welche Gruppe kommen { $number } Personen?
    }
people-ask-leave-one = { $name } aus einer Gruppe nehmen?
people-ask-leave =
    { $count ->
        [one] 1 Person aus einer Gruppe nehmen?
       *[other] { $number } Personen aus einer Gruppe nehmen?
    }
people-ask-end-one = Bis wann ist { $name } Mitglied?
people-ask-end =
    { $count ->
        [one] Bis wann ist 1 Person Mitglied?
       *[other] Bis wann sind { $number } Personen Mitglieder?
    }
people-ask-these = Es sind { $names }.
people-ask-all = Das gilt für alle, die die Liste findet: { $people }.
people-ask-changed = Die Liste hat sich geändert, seit Sie gefragt wurden. So ist sie jetzt.
people-ask-left = Für die anderen war noch keine Zeit.
people-ask-suspended-one = Die Anmeldung ist nicht möglich, bis Sie das Konto wieder zulassen.
people-ask-suspended = Alle werden abgemeldet und können sich nicht anmelden, bis Sie sie wieder zulassen. Anwendungen verlieren den Zugriff.
people-ask-sessions =
    { $count ->
        [one] 1 Sitzung endet.
       *[other] { $count } Sitzungen enden.
    }
people-ask-applications =
    { $count ->
        [one] 1 Anwendung verliert den Zugriff.
       *[other] { $count } Anwendungen verlieren den Zugriff.
    }
people-ask-let-in-means = Die Anmeldung ist wieder möglich. Was beendet wurde, bleibt beendet.
people-ask-end-means = Danach ist keine Anmeldung mehr möglich.
people-group = Gruppe
people-last-day = Letzter Tag
people-last-day-hint = Zum Beispiel 2027-01-31. Lassen Sie das Feld leer, wenn es keinen gibt.
people-need-group = Wählen Sie eine Gruppe.

people-done-suspend-one = { $name } ist gesperrt.
people-done-suspend =
    { $count ->
        [one] 1 Person ist gesperrt.
       *[other] { $number } Personen sind gesperrt.
    }
people-done-let-in-one = { $name } kann sich wieder anmelden.
people-done-let-in =
    { $count ->
        [one] 1 Person kann sich wieder anmelden.
       *[other] { $number } Personen können sich wieder anmelden.
    }
people-done-join-one = { $name } ist in der Gruppe.
people-done-join =
    { $count ->
        [one] 1 Person ist jetzt in der Gruppe.
       *[other] { $number } Personen sind jetzt in der Gruppe.
    }
people-done-leave-one = { $name } ist nicht mehr in der Gruppe.
people-done-leave =
    { $count ->
        [one] 1 Person ist nicht mehr in der Gruppe.
       *[other] { $number } Personen sind nicht mehr in der Gruppe.
    }
people-done-end-one = Der letzte Tag von { $name } ist geändert.
people-done-end =
    { $count ->
        [one] Der letzte Tag von 1 Person ist geändert.
       *[other] Der letzte Tag von { $number } Personen ist geändert.
    }
people-was-so = Es war schon alles so.
people-back = Alles ist wieder wie vorher.
people-none-chosen = Es war niemand ausgewählt, und nichts ist geschehen.
people-none-to-suspend = Hier ist niemand, den Sie sperren könnten.
people-none-to-let-in = Hier ist niemand gesperrt.
people-gone = Hier ist niemand mehr.
people-not-allowed = { $name }: Das dürfen Sie für dieses Konto nicht.
people-not-last = { $name }: Die Organisation hätte niemanden mehr, der sie verwaltet.
people-not-many = { $name }: Das wären zu viele Gruppen.
people-not-gone = { $name }: nicht mehr vorhanden.
people-not-possible = { $name }: Das ist nicht möglich.
people-not-known = { $name }: Es steht noch nicht fest, ob es geschehen ist.
people-not-now = { $name }: Das ging gerade nicht. Bitte versuchen Sie es noch einmal.
people-not-more = Und { $number } weitere.
people-not-back =
    { $count ->
        [one] 1 Person konnte nicht zurückgebracht werden.
       *[other] { $count } Personen konnten nicht zurückgebracht werden.
    }

# Die Seite einer Person.
person-edit = Angaben ändern
person-suspended = Gesperrt seit { $day }.
person-ended = Das Konto endete am { $day }.
person-temporary-password = Das Passwort ist vorläufig: Bei der nächsten Anmeldung wird ein neues gewählt.
person-has-to-sign = Bei der nächsten Anmeldung sind die Nutzungsregeln zu unterschreiben.
person-needs-factor = Die Person muss bei der nächsten Anmeldung einen zweiten Faktor hinzufügen.
person-passkeys = { $count ->
    [one] { $count } Passkey
   *[other] { $count } Passkeys
}
person-reset-factors = Alle zweiten Faktoren entfernen
person-ask-reset-factors = Alle zweiten Faktoren von { $name } entfernen?
person-means-reset-factors = Die Person wird abgemeldet, und danach reicht ihr Passwort, um hereinzukommen oder einen neuen Faktor hinzuzufügen. Vergewissern Sie sich, dass sie selbst darum bittet: Rufen Sie zurück.
person-done-reset-factors = Die zweiten Faktoren sind entfernt.
person-incomplete = Einige Angaben fehlen. Nach ihnen wird bei der nächsten Anmeldung gefragt.
person-folded = { $count } Einträge
person-groups = Gruppen
person-groups-none = In keiner Gruppe.
person-group-from = ab { $day }
person-group-until = bis { $day }
person-leave = Aus { $group } entfernen
person-roles = Rollen
person-role-reader = Leserecht
person-role-reader-gives = sieht alles und ändert nichts
person-role-auditor = Revision
person-role-auditor-gives = sieht alles, auch was geschehen ist
person-role-people = Verwaltung der Personen
person-role-people-gives = kümmert sich um Personen und Gruppen
person-role-applications = Verwaltung der Anwendungen
person-role-applications-gives = kümmert sich um Anwendungen
person-role-administrator = Verwaltung
person-role-administrator-gives = darf hier alles
person-role-managing = Leitung einer Gruppe
person-role-manager-gives = kümmert sich um die Gruppe und die darunter
person-role-manager = Leitung von { $group }
person-role-by = durch die Gruppe { $group }
person-withdraw-role = Entziehen: { $role }
person-signing-in = Anmeldung
person-password-forbidden = keines: Anmeldung über einen anderen Dienst
person-password-none = noch keines
person-mail-link = Link für ein neues senden
person-show-link = Link zum Weitergeben zeigen
person-certificate-ended = abgelaufen
person-unlink = { $what } trennen
person-sessions =
    { $count ->
        [0] Nirgends angemeldet
        [one] An einer Stelle angemeldet
       *[other] An { $count } Stellen angemeldet
    }
person-last-login = zuletzt am { $day }
person-applications = Anwendungen
person-access-since = erlaubt am { $day }
person-application-own = kümmert sich darum
person-withdraw-access = { $application } den Zugriff entziehen
person-attributes = Attribute
person-labels = Etiketten
person-remove-note = { $name } entfernen
person-account = Konto
person-ends = Der letzte Tag ist der { $day }
person-rules-signed = Nutzungsregeln unterschrieben am { $day }
person-rules-former = eine frühere Fassung
person-rules-unsigned = Nutzungsregeln nicht unterschrieben
person-ask-again = Erneut unterschreiben lassen
person-sign-for = Als unterschrieben vermerken
person-delete = Konto löschen
person-erase = Alle Daten löschen
person-more = Etwas hinzufügen
person-more-hint = Rollen, Zertifikate, Schlüssel, andere Anmeldungen, Attribute, Etiketten
person-give-role = Rolle geben
person-add-certificate = Zertifikat hinzufügen
person-add-key = SSH-Schlüssel hinzufügen
person-add-login = Andere Anmeldung verbinden
person-set-attribute = Attribut setzen
person-set-label = Etikett setzen
person-history = Was mit diesem Konto geschehen ist

# Fragen dazu.
person-add = Hinzufügen
person-give = Geben
person-withdraw = Entziehen
person-unlink-it = Trennen
person-ask-end-access = { $name } überall abmelden?
person-ask-withdraw = Dieser Anwendung den Zugriff auf das Konto von { $name } entziehen?
person-ask-certificate = Ein Zertifikat von { $name }
person-ask-key = Ein SSH-Schlüssel von { $name }
person-ask-login = Eine andere Anmeldung von { $name }
person-ask-unlink = Vom Konto von { $name } trennen?
person-ask-role = Welche Rolle bekommt { $name }?
person-ask-withdraw-role = { $name } diese Rolle entziehen?
person-ask-sign-again = { $name } die Nutzungsregeln erneut unterschreiben lassen?
person-ask-sign-for = Hat { $name } die Nutzungsregeln anderswo unterschrieben?
person-ask-attribute = Ein Attribut von { $name }
person-ask-label = Ein Etikett von { $name }
person-ask-delete = Das Konto von { $name } löschen?
person-ask-erase = Alles löschen, was über { $name } bekannt ist?
person-means-end-access = Auch Anwendungen verlieren den Zugriff. Das Passwort bleibt.
person-means-withdraw = Bei der nächsten Anmeldung fragt sie wieder danach.
person-means-unlink = Damit ist dann keine Anmeldung mehr möglich.
person-means-withdraw-role = Dabei enden alle Sitzungen des Kontos.
person-means-sign-again = Bis dahin bekommt das Konto nichts Neues.
person-means-attribute = Anwendungen können es sehen.
person-means-delete = Das lässt sich nicht zurücknehmen. Im Verlauf bleibt das Konto genannt.
person-means-erase = Das lässt sich nicht zurücknehmen. Namen, Adressen und alles andere hier werden gelöscht, auch im Verlauf und in wartenden Mails. Niemand sonst bekommt den Benutzernamen.
person-loses-groups =
    { $count ->
        [one] 1 Gruppe verliert ein Mitglied.
       *[other] { $count } Gruppen verlieren ein Mitglied.
    }
person-loses-identities =
    { $count ->
        [one] 1 Zertifikat, Schlüssel oder andere Anmeldung entfällt.
       *[other] { $count } Zertifikate, Schlüssel und andere Anmeldungen entfallen.
    }
person-loses-own =
    { $count ->
        [one] 1 Anwendung verliert jemanden, der sich um sie kümmert.
       *[other] { $count } Anwendungen verlieren jemanden, der sich um sie kümmert.
    }
person-certificate = Zertifikat
person-certificate-hint = Der Text, der mit -----BEGIN CERTIFICATE----- beginnt
person-names-hint = Ohne den Text genügen die beiden Namen.
person-key = Öffentlicher Schlüssel
person-key-hint = Eine Zeile, wie in id_ed25519.pub
person-login-kind = Welche Art von Anmeldung ist es?
person-login-issuer = Aussteller
person-login-issuer-hint = Die Adresse des Anbieters oder seine Entity-ID.
person-login-subject = Kennung
person-login-subject-hint = Wie der Anbieter diese Person nennt.
person-role = Rolle
person-role-group = Gruppe, für eine Leitung
person-role-until = Letzter Tag
person-role-until-hint = Zum Beispiel 2027-01-31. Lassen Sie das Feld leer, wenn die Rolle nicht endet.
person-signed-on = Unterschrieben am
person-signed-on-hint = Zum Beispiel 2027-01-31. Lassen Sie das Feld für heute leer.
person-note-name = Name
person-note-value = Wert
person-label-hint = Zum Beispiel site, oder mit einem Präfix: example.org/site

# Was daraus wurde.
person-done-profile = Die Angaben sind gespeichert.
person-done-added = Es gehört jetzt zum Konto.
person-done-unlinked = Es ist getrennt.
person-done-role = Die Rolle ist gegeben.
person-done-role-withdrawn = Die Rolle ist entzogen.
person-done-end-access = Alle Sitzungen und Token sind beendet.
person-done-ask-again = Die Nutzungsregeln sind erneut zu unterschreiben.
person-done-sign-for = Die Unterschrift ist vermerkt.
person-done-note = Das ist gespeichert.
person-done-mailed = Ein Link für ein neues Passwort ging an { $address }.
person-done-delete = Das Konto von { $name } ist gelöscht.
person-done-erase = { $name } ist gelöscht. Die letzten Spuren verschwinden in einigen Minuten.
person-not-taken = Das gehört schon zu einem anderen Konto.
person-not-erased = Das gehörte jemandem, dessen Daten gelöscht wurden. Der Betrieb kann es wieder freigeben.
person-not-last = Die Organisation hätte niemanden mehr, der sie verwaltet. Geben Sie zuerst jemand anderem diese Rolle.
person-not-held = Die Rolle gilt unbefristet. Entziehen Sie sie, bevor Sie sie befristet geben.
person-not-yet = Das ist noch nicht möglich: Die Server der Organisation werden gerade aktualisiert.
person-not-active = Das Konto ist gesperrt oder beendet, ein Link würde nicht gelten.
person-not-mailed = Es kann keine Mail gesendet werden. Zeigen Sie stattdessen einen Link und geben Sie ihn weiter.
person-not-ruled = Es gibt keine Nutzungsregeln.
person-not-possible = Das passt hier nicht. Bitte prüfen Sie es.
person-name-taken = Jemand hat diesen Benutzernamen.
person-email-taken = Jemand hat diese Adresse.

person-link-copy = Link kopieren
person-link-title = Ein Link für { $name }
person-link-words = Wer ihn öffnet, wählt das Passwort dieses Kontos. Er gilt einmal, bis { $until }, und wird nur jetzt gezeigt.
person-link-done = Fertig

# Angaben zur Person.
person-details = Weitere Angaben
person-shown-name = Angezeigter Name
person-language = Sprache
person-external-id = Kennung anderswo
person-program = Dies ist das Konto eines Programms

# Ein neues Konto.
person-new-submit = Konto anlegen
person-new-user-name-hint = Lassen Sie das Feld leer, um ihn aus der Adresse zu bilden.
person-new-need-user-name = Die Adresse ergibt keinen Benutzernamen. Bitte wählen Sie einen.
person-new-link = Wie kommt der Link für das erste Passwort an?
person-new-mail = Per Mail
person-new-show = Sie geben ihn weiter
person-new-show-hint = er wird gleich gezeigt und gilt eine Stunde
person-new-made = Das Konto ist angelegt.
person-new-mailed = Das Konto ist angelegt. Der Link für ein Passwort ging an { $address }.
person-new-not-mailed = Das Konto ist angelegt, aber es konnte keine Mail gesendet werden. Zeigen Sie stattdessen einen Link und geben Sie ihn weiter.
