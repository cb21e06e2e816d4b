# Wo man nach der Anmeldung beginnt.
home-tab = Sie sind wieder angemeldet
home-tab-words = Was Sie eingegeben haben, wartet im anderen Tab. Diesen können Sie schließen.
home-where = Wohin möchten Sie?
home-nothing = Nichts wartet auf Sie
home-nothing-words = Anwendungen, in denen Sie sich mit diesem Konto anmelden, erscheinen hier.
home-rules = Bitte unterschreiben Sie die Nutzungsregeln
home-rules-words = Bis zum { $day } geht alles weiter wie bisher.
home-rules-now = Dann geht alles weiter.
home-rules-go = Lesen und unterschreiben
home-end = Ihr Konto endet am { $day }
home-end-words = Bitten Sie um mehr Zeit, wenn Sie es noch brauchen.
home-end-go = Um mehr Zeit bitten
home-membership = Sie verlassen bald die Gruppe { $group }
home-membership-words = Ihr letzter Tag darin ist der { $day }. Fragen Sie diejenigen, die sich um sie kümmern, wenn Sie bleiben möchten.
home-memberships = Sie verlassen bald { $count } Gruppen
home-memberships-words = Die erste nach dem { $day }. Fragen Sie diejenigen, die sich um sie kümmern, wenn Sie bleiben möchten.
home-membership-go = Ihre Gruppen
home-registrations =
    { $count ->
        [one] 1 Person möchte ein Konto
       *[other] { $count } Personen möchten ein Konto
    }
home-registrations-words = Sie warten auf Ihre Entscheidung.
home-registrations-go = Registrierungen ansehen
home-requests =
    { $count ->
        [one] 1 Person möchte in eine Gruppe
       *[other] { $count } Personen möchten in eine Gruppe
    }
home-requests-words = Sie kümmern sich um die Gruppe oder um eine darüber.
home-requests-go = Gruppenanfragen ansehen
home-invitations =
    { $count ->
        [one] 1 Mitglied nutzt eine Einladung, die an eine andere Adresse ging
       *[other] { $count } Mitglieder nutzen eine Einladung, die an eine andere Adresse ging
    }
home-invitations-words = Sie entscheiden, ob es die Person ist, die Sie eingeladen haben.
home-invitations-go = Einladungen ansehen
