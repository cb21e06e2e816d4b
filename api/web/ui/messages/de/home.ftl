# The start page after sign-in.
home-tab = Sie sind wieder angemeldet
home-tab-text = Was Sie eingegeben haben, wartet im anderen Tab. Diesen können Sie schließen.
home-where = Wohin möchten Sie?
home-nothing = Nichts wartet auf Sie
home-nothing-text = Anwendungen, in denen Sie sich mit diesem Konto anmelden, erscheinen hier.
home-aup = Bitte unterschreiben Sie die Nutzungsregeln
home-aup-text = Bis zum { $day } geht alles weiter wie bisher.
home-aup-now = Dann geht alles weiter.
home-aup-go = Lesen und unterschreiben
home-end = Ihr Konto endet am { $day }
home-end-text = Bitten Sie um mehr Zeit, wenn Sie es noch brauchen.
home-end-go = Um mehr Zeit bitten
home-membership = Sie verlassen bald die Gruppe { $group }
home-membership-text = Ihr letzter Tag darin ist der { $day }. Fragen Sie diejenigen, die sich um sie kümmern, wenn Sie bleiben möchten.
home-memberships = Sie verlassen bald { $count } Gruppen
home-memberships-text = Die erste nach dem { $day }. Fragen Sie diejenigen, die sich um sie kümmern, wenn Sie bleiben möchten.
home-membership-go = Ihre Gruppen
home-registrations =
    { $count ->
        [one] 1 Person möchte ein Konto
       *[other] { $count } Personen möchten ein Konto
    }
home-registrations-text = Sie warten auf Ihre Entscheidung.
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
