# The start page after sign-in.
home-tab = Sie sind wieder angemeldet
home-tab-text = Was Sie eingegeben haben, wartet im anderen Tab. Diesen können Sie schließen.
home-nothing = Noch keine Anwendungen
home-nothing-text = Anwendungen, in denen Sie sich mit diesem Konto anmelden, erscheinen hier.
home-aup = Bitte unterschreiben Sie die Nutzungsregeln
home-aup-text = Bis zum { $day } geht alles weiter wie bisher.
home-aup-now = Dann geht alles weiter.
home-aup-go = Lesen und unterschreiben
home-recovery-text = Erzeugen Sie neue Codes, damit Sie sich auch ohne Ihr Gerät anmelden können. Wenn Sie es verloren haben, ersetzen Sie Ihren zweiten Faktor.
home-recovery-go = Sicherheit öffnen
home-end = Ihr Konto endet am { $day }
home-end-text = Bitten Sie um mehr Zeit, wenn Sie es noch brauchen.
home-end-go = Um mehr Zeit bitten
home-membership = Ihre Mitgliedschaft in { $group } läuft bald ab
home-membership-text = Ihr letzter Tag darin ist der { $day }. Fragen Sie diejenigen, die sich um sie kümmern, wenn Sie bleiben möchten.
home-memberships = { $count } Ihrer Mitgliedschaften laufen bald ab
home-memberships-text = Die erste nach dem { $day }. Fragen Sie diejenigen, die sich um sie kümmern, wenn Sie bleiben möchten.
home-membership-go = Ihre Gruppen
home-registrations =
    { $count ->
        [one] 1 Registrierungsanfrage
       *[other] { $count } Registrierungsanfragen
    }
home-registrations-text = Ihre Entscheidung steht aus.
home-registrations-go = Registrierungen ansehen
home-requests =
    { $count ->
        [one] 1 Person möchte in eine Gruppe
       *[other] { $count } Personen möchten in eine Gruppe
    }
home-requests-text = Sie kümmern sich um die Gruppe oder um eine darüber.
home-requests-go = Gruppenanfragen ansehen
home-invitations =
    { $count ->
        [one] 1 Mitglied nutzt eine Einladung, die an eine andere Adresse ging
       *[other] { $count } Mitglieder nutzen eine Einladung, die an eine andere Adresse ging
    }
home-invitations-text = Sie entscheiden, ob es die Person ist, die Sie eingeladen haben.
home-invitations-go = Einladungen ansehen
home-deletions =
    { $count ->
        [one] 1 Antrag auf Kontolöschung
       *[other] { $count } Anträge auf Kontolöschung
    }
home-deletions-go = Löschanträge prüfen
home-deletion-go = Antrag ansehen

home-greeting = Willkommen, { $name }
home-overview = Administration öffnen
home-active = Ihr Konto ist aktiv.
home-active-until = Ihr Konto ist bis { $day } gültig.
home-until = Bis { $day }
home-requested = Angefragt am { $day }
home-all-groups = Alle Ihre Gruppen anzeigen
home-commands = Zugang über die Kommandozeile
home-token = Access-Token mit oidc-agent holen
home-token-register = Registrieren Sie eine native Anwendung.
home-token-client-id = Setzen Sie dann unten ihre Client-ID ein.
home-token-first = Erstmals
home-token-later = Danach
home-proxy = VOMS-Proxy für { $vo } holen
home-certificate-missing = Ein Proxy braucht ein mit Ihrem Konto verknüpftes Zertifikat
home-certificate-linked = Ihr Zertifikat ist verknüpft
home-certificate-expired = Ihr Zertifikat ist abgelaufen
home-certificate-valid = Ihr Zertifikat ist bis { $day } gültig
