# Where people begin after signing in.
home-tab = La Sua sessione è di nuovo aperta
home-tab-words = Ciò che ha scritto La attende nell’altra scheda. Può chiudere questa.
home-where = Dove vuole andare?
home-nothing = Non c’è nulla da fare
home-nothing-words = Qui compariranno le applicazioni a cui accede con questo account.
home-rules = Firmi le regole d’uso
home-rules-words = Fino al giorno { $day } non cambia nulla.
home-rules-now = Poi potrà proseguire.
home-rules-go = Leggi e firma
home-end = Il Suo account scade il giorno { $day }
home-end-words = Se Le serve ancora, chieda una proroga.
home-end-go = Chiedi una proroga
home-membership = Tra poco lascerà il gruppo { $group }
home-membership-words = Ultimo giorno: { $day }. Se vuole restare, si rivolga ai responsabili.
home-memberships = Tra poco lascerà { $count } gruppi
home-memberships-words = Il primo dopo il giorno { $day }. Se vuole restare, si rivolga ai responsabili.
home-membership-go = I Suoi gruppi
home-registrations =
    { $count ->
        [one] 1 persona chiede un account
       *[other] { $count } persone chiedono un account
    }
home-registrations-words = Si attende la Sua decisione.
home-registrations-go = Vedi le richieste di account
home-requests =
    { $count ->
        [one] 1 persona vuole entrare in un gruppo
       *[other] { $count } persone vogliono entrare in un gruppo
    }
home-requests-words = Lei gestisce il gruppo, o uno superiore.
home-requests-go = Vedi le richieste per i gruppi
home-invitations =
    { $count ->
        [one] 1 membro usa un invito inviato a un altro indirizzo
       *[other] { $count } membri usano un invito inviato a un altro indirizzo
    }
home-invitations-words = Decida Lei se è la persona che intendeva invitare.
home-invitations-go = Vedi gli inviti
