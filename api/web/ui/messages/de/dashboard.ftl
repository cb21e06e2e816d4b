# The admin dashboard.

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [one] 1 Registrierungsantrag wartet auf Genehmigung
       *[other] { $count } Registrierungsanträge warten auf Genehmigung
    }
overview-group-requests =
    { $count ->
        [one] 1 Gruppenantrag wartet auf Genehmigung
       *[other] { $count } Gruppenanträge warten auf Genehmigung
    }
overview-waited =
    { $count ->
        [one] Wartet seit { $duration }.
       *[other] Die erste wartet seit { $duration }.
    }
overview-review = Ansehen
overview-claims =
    { $count ->
        [one] Ein Mitglied möchte eine Einladung an eine andere Adresse nutzen
       *[other] { $count } Mitglieder möchten Einladungen an andere Adressen nutzen
    }
overview-claims-detail = Wenn Sie sie kennen, erlauben Sie es.
overview-decide = Entscheiden
overview-accounts =
    { $count ->
        [one] 1 Konto läuft innerhalb von zwei Wochen ab
       *[other] { $number } Konten laufen innerhalb von zwei Wochen ab
    }
overview-accounts-used =
    { $count ->
        [one] Eine dieser Personen hat sich in der letzten Woche angemeldet.
       *[other] { $count } dieser Personen haben sich in der letzten Woche angemeldet.
    }
overview-ends = Viele Konten oder Anwendungen würden auf einmal enden
overview-ends-detail = Es geschieht nichts, bis Sie zustimmen.
overview-email = Es gehen keine E-Mails hinaus
overview-email-detail = Einladungen und Links warten. Wer den Mailserver betreibt, sollte nachsehen.
overview-ask = Um Hilfe bitten
overview-rotation = { $name } hat noch das alte Secret
overview-rotation-detail = Das alte Secret gilt bis { $day }.
overview-rotation-finish = Wechsel abschließen
overview-aup = Es gibt keine Nutzungsrichtlinie
overview-aup-detail = Benutzer können sich registrieren, ohne Bedingungen zuzustimmen.
overview-write = Richtlinie verfassen

# Usage statistics.
overview-sign-ins = Anmeldungen
overview-tokens = Ausgestellte Tokens
overview-compared = { $what }, { $how }
overview-same = etwa so viele wie davor
overview-more = { $percent } % mehr als davor
overview-fewer = { $percent } % weniger als davor
overview-times =
    { $times ->
        [2] doppelt so viele wie davor
       *[other] { $times }-mal so viele wie davor
    }

# Recent changes.
overview-changes = Letzte Aktivitäten
overview-history = Audit-Protokoll öffnen
overview-ago = vor { $duration }

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] Niemand wartet auf Ihre Zustimmung
        [one] Ein Konto oder eine Anwendung würde enden
       *[other] { $count } Konten und Anwendungen würden enden
    }
overview-ends-text = Das sind mehr als sonst. Darum geschieht nichts, bis Sie zustimmen. Sieht es falsch aus, lassen Sie es so und prüfen Sie, woher die Enddaten kommen.
overview-ends-changed = Die Liste hat sich inzwischen geändert. Bitte sehen Sie sie noch einmal an.
overview-agree = Ablauf genehmigen
overview-what-comes = Nächster Status
overview-explain = Grund
overview-suspended = Wird gesperrt
overview-removed = Wird gelöscht
overview-ended = Das Enddatum ist vorbei
overview-unused = Ungenutzt
overview-keep = { $name } behalten
overview-ends-more =
    { $count ->
        [one] Und noch eines.
       *[other] Und noch { $count }.
    }
overview-agreed =
    { $count ->
        [one] Ein Konto oder eine Anwendung endet jetzt.
       *[other] { $count } Konten und Anwendungen enden jetzt.
    }
overview-kept = { $name } bleibt.
overview-not-kept = { $name } ließ sich nicht behalten. Bitte sehen Sie noch einmal nach.
overview-not-kept-ended = Das Enddatum von { $name } ist vorbei. Setzen Sie ein späteres.

# Charts.
chart-today = Heute
chart-description = { $title }, pro Tag. Der Höchstwert ist { $number }, am { $date }.

# Headings, actions and empty states.
overview-expiries = Anstehende Abläufe
overview-ends-empty = Wenn ungewöhnlich viele Konten oder Anwendungen zugleich ablaufen, erscheinen sie hier zur Genehmigung.
overview-add-client = Anwendung hinzufügen
overview-invite = Benutzer einladen
overview-attention = Handlungsbedarf
overview-no-tasks = Kein Handlungsbedarf
overview-no-tasks-detail = Hier erscheinen Anträge und Probleme, die Sie bearbeiten können.
overview-view-users = Benutzer anzeigen
overview-webhook-failing = Zustellungen an „{ $name }“ schlagen fehl
overview-webhook-restored = Zustellungen an „{ $name }“ sind nach einer Wiederherstellung angehalten
overview-deliveries = Zustellungen anzeigen
overview-just-now = Gerade eben

# Statistics tiles and chart cards.
overview-percent = { $percent } %
overview-new-users = { $number } neu in 30 Tagen
overview-active = Aktiv in 14 Tagen
overview-active-share = { $share } aller Benutzer
overview-factor = MFA
overview-factor-count =
    { $count ->
        [one] { $number } Benutzer hat einen zweiten Faktor
       *[other] { $number } Benutzer haben einen zweiten Faktor
    }
overview-failed = Fehlversuche
overview-failed-none = Keine in 30 Tagen
overview-failed-peak = Höchstwert am { $date }
overview-total = { $number } in den letzten 30 Tagen
overview-legend-successful = Erfolgreich
overview-legend-failed = Fehlgeschlagen
overview-by-client = Nach Anwendung
overview-no-chart = Noch keine Daten
overview-no-chart-detail = Ein Diagramm erscheint, sobald Mitglieder Ihre Anwendungen nutzen.

# The set-up checklist.
setup-welcome = Willkommen bei Woad, { $name }
setup-intro = Ihr Realm läuft. Nach wenigen Schritten ist er bereit für die ersten Mitglieder.
setup-progress = { $done } von { $total } erledigt
setup-title = Realm einrichten
setup-hide = Checkliste ausblenden
setup-show = Checkliste anzeigen
setup-done = Erledigt:
setup-edit = Bearbeiten
setup-name = Organisation benennen
setup-name-detail = Name und Supportkontakt erscheinen auf der Anmeldeseite.
setup-name-action = Namen festlegen
setup-help-action = Kontakt hinzufügen
setup-test-detail = Prüfen Sie, ob E-Mails ankommen und wie sie aussehen.
setup-test-action = Versand testen
setup-email = E-Mail-Benachrichtigungen einschalten
setup-email-detail = Sobald Sie eine Sprache wählen, erfahren Mitglieder von Änderungen an ihren Konten.
setup-email-operator = Bitten Sie zuerst Ihren Betreiber, einen Mailserver einzurichten.
setup-email-action = Sprache wählen
setup-factor = Eigenes Konto schützen
setup-factor-detail = Administratoren sollten einen Passkey oder eine Authenticator-App nutzen.
setup-factor-action = Zweiten Faktor hinzufügen
setup-client = Erste Anwendung hinzufügen
setup-client-detail = Mit Einstellungen zum Einfügen.
setup-source = Identitätsquelle verbinden
setup-source-detail = Mitglieder nutzen das Konto ihrer Einrichtung: eduGAIN, LDAP oder OIDC.
setup-source-action = Verbinden
setup-aup = Nutzungsrichtlinie veröffentlichen
setup-aup-detail = Mitglieder stimmen ihr bei der ersten Anmeldung zu.
setup-invite = Kolleginnen und Kollegen einladen
setup-invite-detail = Fügen Sie eine Liste von E-Mail-Adressen ein oder teilen Sie einen Link.
setup-import = Haben Sie bereits eine Benutzerliste?
setup-import-action = Benutzer importieren
setup-endpoints = Endpunkte
setup-issuer = Issuer-URL
setup-login-url = Anmeldeseite für Mitglieder

# The cluster page and card.
cluster-intro = Die Server, auf denen dieser Realm läuft. Nur Betreiber können sie ändern.
cluster-healthy = In Ordnung
cluster-healthy-detail = Die Knoten melden keine Probleme.
cluster-degraded = Beeinträchtigt
cluster-degraded-detail = Der Cluster arbeitet, braucht aber Aufmerksamkeit. Bitten Sie Ihren Betreiber, „woadctl cluster doctor“ auszuführen.
cluster-no-quorum = Kein Quorum
cluster-no-quorum-detail = Zu wenige Knoten sind online, um Änderungen zu speichern. Wenden Sie sich sofort an Ihren Betreiber.
cluster-unknown = Der Status des Clusters ist derzeit nicht verfügbar
cluster-online = Knoten online
cluster-online-count = { $online } von { $total }
cluster-tolerance = Ausfalltoleranz
cluster-tolerance-detail = Stimmberechtigte Knoten, die noch ausfallen dürfen
cluster-backup = Letzte Sicherung
cluster-no-backup = Keine bekannt
cluster-no-backup-detail = Bitten Sie Ihren Betreiber, Sicherungen zu planen
cluster-version = Version
cluster-status = Status
cluster-nodes = Knoten
cluster-node = Knoten { $id }
cluster-reachable = Online
cluster-unreachable = Antwortet nicht
cluster-disk-low = Wenig Speicherplatz
cluster-disk-full = Datenträger voll
cluster-leader = Leader
cluster-follower = Follower
cluster-learner = Tritt bei
cluster-read-replica = Lesereplikat
