# The start page after sign-in.
home-tab = La Sua sessione è di nuovo aperta
home-tab-text = Ciò che ha scritto La attende nell’altra scheda. Può chiudere questa.
home-where = Dove vuole andare?
home-nothing = Non c’è nulla da fare
home-nothing-text = Qui compariranno le applicazioni a cui accede con questo account.
home-aup = Firmi le regole d’uso
home-aup-text = Fino al giorno { $day } non cambia nulla.
home-aup-now = Poi potrà proseguire.
home-aup-go = Leggi e firma
home-end = Il Suo account scade il giorno { $day }
home-end-text = Se Le serve ancora, chieda una proroga.
home-end-go = Chiedi una proroga
home-membership = Tra poco lascerà il gruppo { $group }
home-membership-text = Ultimo giorno: { $day }. Se vuole restare, si rivolga ai responsabili.
home-memberships = Tra poco lascerà { $count } gruppi
home-memberships-text = Il primo dopo il giorno { $day }. Se vuole restare, si rivolga ai responsabili.
home-membership-go = I Suoi gruppi
home-registrations =
    { $count ->
        [one] 1 persona chiede un account
       *[other] { $count } persone chiedono un account
    }
home-registrations-text = Si attende la Sua decisione.
home-registrations-go = Vedi le richieste di account
home-requests =
    { $count ->
        [one] 1 persona vuole entrare in un gruppo
       *[other] { $count } persone vogliono entrare in un gruppo
    }
home-requests-text = Lei gestisce il gruppo, o uno superiore.
home-requests-go = Vedi le richieste per i gruppi
home-invitations =
    { $count ->
        [one] 1 membro usa un invito inviato a un altro indirizzo
       *[other] { $count } membri usano un invito inviato a un altro indirizzo
    }
home-invitations-text = Decida Lei se è la persona che intendeva invitare.
home-invitations-go = Vedi gli inviti
