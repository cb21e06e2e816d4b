# The start page after sign-in.
home-tab = La Sua sessione è di nuovo aperta
home-tab-text = Ciò che ha scritto La attende nell’altra scheda. Può chiudere questa.
home-nothing = Ancora nessuna applicazione
home-nothing-text = Qui compariranno le applicazioni a cui accede con questo account.
home-aup = Firmi le regole d’uso
home-aup-text = Fino al giorno { $day } non cambia nulla.
home-aup-now = Poi potrà proseguire.
home-aup-go = Leggi e firma
home-recovery-text = Crei nuovi codici per poter accedere senza il dispositivo. Se lo ha perso, sostituisca il secondo fattore.
home-recovery-go = Apri Sicurezza
home-end = Il Suo account scade il giorno { $day }
home-end-text = Se Le serve ancora, chieda una proroga.
home-end-go = Chiedi una proroga
home-membership = La Sua appartenenza a { $group } scade a breve
home-membership-text = Ultimo giorno: { $day }. Se vuole restare, si rivolga ai responsabili.
home-memberships = { $count } Sue appartenenze scadono a breve
home-memberships-text = Il primo dopo il giorno { $day }. Se vuole restare, si rivolga ai responsabili.
home-membership-go = I Suoi gruppi
home-registrations =
    { $count ->
        [one] 1 richiesta di registrazione
       *[other] { $count } richieste di registrazione
    }
home-registrations-text = In attesa della Sua decisione.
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
home-deletions =
    { $count ->
        [one] 1 richiesta di eliminazione di account
       *[other] { $count } richieste di eliminazione di account
    }
home-deletions-go = Esamina le eliminazioni
home-deletion-go = Vedi la richiesta

home-greeting = Salve, { $name }
home-overview = Apri l’amministrazione
home-active = Il Suo account è attivo.
home-active-until = Il Suo account è valido fino al { $day }.
home-until = Fino al { $day }
home-requested = Richiesta del { $day }
home-all-groups = Mostra tutti i Suoi gruppi
home-commands = Accesso da riga di comando
home-token = Ottenere un token di accesso con oidc-agent
home-token-register = Registri un’applicazione nativa.
home-token-client-id = Poi usi qui sotto il suo ID client.
home-token-first = Prima volta
home-token-later = In seguito
home-proxy = Ottenere un proxy VOMS per { $vo }
home-certificate-missing = Un proxy richiede un certificato collegato al Suo account
home-certificate-linked = Il Suo certificato è collegato
home-certificate-expired = Il Suo certificato è scaduto
home-certificate-valid = Il Suo certificato è valido fino al { $day }
