# The admin dashboard.
overview-title =
    { $count ->
        [0] Oggi non c’è nulla da fare
        [1] Una cosa da fare
        [2] Due cose da fare
        [3] Tre cose da fare
        [4] Quattro cose da fare
        [5] Cinque cose da fare
        [6] Sei cose da fare
       *[other] { $count } cose da fare
    }

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [one] Una persona chiede un account
       *[other] { $count } persone chiedono un account
    }
overview-group-requests =
    { $count ->
        [one] Un membro vuole entrare in un gruppo
       *[other] { $count } richieste di entrare in un gruppo sono in attesa
    }
overview-waited =
    { $count ->
        [one] In attesa da { $duration }.
       *[other] La prima è in attesa da { $duration }.
    }
overview-review = Esamina
overview-claims =
    { $count ->
        [one] Un membro vuole usare un invito inviato a un altro indirizzo
       *[other] { $count } membri vogliono usare inviti inviati ad altri indirizzi
    }
overview-claims-detail = Se li conosce, dia il consenso.
overview-decide = Decidi
overview-accounts =
    { $count ->
        [one] Un account scade entro due settimane
       *[other] { $count } account scadono entro due settimane
    }
overview-accounts-used =
    { $count ->
        [one] Una di queste persone ha effettuato l’accesso nell’ultima settimana.
       *[other] { $count } di queste persone hanno effettuato l’accesso nell’ultima settimana.
    }
overview-look-through = Controlla
overview-ends = Molti account o applicazioni stanno per scadere insieme
overview-ends-detail = Senza il Suo consenso non succede nulla.
overview-email = Le e-mail non partono
overview-email-detail = Inviti e link restano in attesa. Chi gestisce il server di posta dovrebbe controllare.
overview-ask = Chiedi aiuto
overview-aup = I nuovi membri non accettano regole d’uso
overview-aup-detail = È possibile richiedere un account, ma non ci sono ancora regole.
overview-write = Scrivile

# Usage statistics. Each label is shown after its number.
overview-figures = Le ultime due settimane
overview-sign-ins =
    { $count ->
        [one] accesso
       *[other] accessi
    }
overview-signed-in = su { $all } persone con almeno un accesso
overview-tokens =
    { $count ->
        [one] token per le applicazioni
       *[other] token per le applicazioni
    }
overview-compared = { $what }, { $how }
overview-same = circa come prima
overview-more = { $percent }% in più di prima
overview-fewer = { $percent }% in meno di prima
overview-times =
    { $times ->
        [2] il doppio di prima
       *[other] { $times } volte quanto prima
    }

# Recent changes.
overview-changes = Ultime modifiche
overview-history = Tutta la cronologia
overview-what = Che cosa
overview-by = Da chi
overview-when = Quando
overview-ago = { $duration } fa

# One-line cluster status.
overview-nodes =
    { $count ->
        [one] Il nodo è attivo.
        [2] Entrambi i nodi sono attivi.
       *[other] Tutti i { $count } nodi sono attivi.
    }
overview-nodes-some = { $answering } nodi su { $count } sono attivi.
overview-backup = L’ultimo backup è di { $duration } fa.
overview-no-backup = Non c’è ancora alcun backup.

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] Nulla attende il Suo consenso
        [one] Un account o un’applicazione sta per scadere
       *[other] { $count } account e applicazioni stanno per scadere
    }
overview-ends-text = È più del solito, quindi senza il Suo consenso non succede nulla. Se Le sembra sbagliato, non faccia nulla e verifichi da dove vengono le scadenze.
overview-ends-changed = Nel frattempo l’elenco è cambiato. Lo ricontrolli.
overview-agree = Lasciali scadere
overview-who = Di chi
overview-what-comes = Che cosa succede
overview-explain = Perché
overview-suspended = Sospensione
overview-removed = Eliminazione
overview-ended = La scadenza è passata
overview-unused = Non lo usa nessuno
overview-keep = Mantieni { $name }
overview-ends-more =
    { $count ->
        [one] E un altro.
       *[other] E altri { $count }.
    }
overview-agreed =
    { $count ->
        [one] Un account o un’applicazione scade ora.
       *[other] { $count } account e applicazioni scadono ora.
    }
overview-kept = { $name } resta.
overview-not-kept = Non è stato possibile mantenere { $name }. Ricontrolli.
overview-not-kept-ended = La scadenza di { $name } è passata. Ne imposti una successiva.

# Charts.
chart-today = Oggi
chart-description = { $title }, al giorno. Il valore massimo è { $number }, in data { $date }.
