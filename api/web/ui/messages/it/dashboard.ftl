# The admin dashboard.

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [one] 1 richiesta di registrazione attende l’approvazione
       *[other] { $count } richieste di registrazione attendono l’approvazione
    }
overview-group-requests =
    { $count ->
        [one] 1 richiesta di adesione attende l’approvazione
       *[other] { $count } richieste di adesione attendono l’approvazione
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
        [one] 1 account scade entro due settimane
       *[other] { $number } account scadono entro due settimane
    }
overview-accounts-used =
    { $count ->
        [one] Una di queste persone ha effettuato l’accesso nell’ultima settimana.
       *[other] { $count } di queste persone hanno effettuato l’accesso nell’ultima settimana.
    }
overview-ends = Molti account o applicazioni stanno per scadere insieme
overview-ends-detail = Senza il Suo consenso non succede nulla.
overview-email = Le e-mail non partono
overview-email-detail = Inviti e link restano in attesa. Chi gestisce il server di posta dovrebbe controllare.
overview-ask = Chiedi aiuto
overview-rotation = { $name } ha ancora il vecchio segreto
overview-rotation-detail = Scadenza del vecchio segreto: { $day }.
overview-rotation-finish = Completa la rotazione
overview-aup = Mancano le condizioni d’uso
overview-aup-detail = Gli utenti possono registrarsi senza accettare condizioni.
overview-write = Scrivi le condizioni

# Usage statistics.
overview-sign-ins = Accessi
overview-tokens = Token emessi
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
overview-changes = Attività recente
overview-history = Apri il registro di audit
overview-ago = { $duration } fa

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] Nulla attende il Suo consenso
        [one] Un account o un’applicazione sta per scadere
       *[other] { $count } account e applicazioni stanno per scadere
    }
overview-ends-text = È più del solito, quindi senza il Suo consenso non succede nulla. Se Le sembra sbagliato, non faccia nulla e verifichi da dove vengono le scadenze.
overview-ends-changed = Nel frattempo l’elenco è cambiato. Lo ricontrolli.
overview-agree = Approva la scadenza
overview-what-comes = Prossimo stato
overview-explain = Motivo
overview-suspended = Sospensione
overview-removed = Eliminazione
overview-ended = La scadenza è passata
overview-unused = Non utilizzato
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

# Headings, actions and empty states.
overview-expiries = Scadenze in attesa
overview-ends-empty = Se molti account o applicazioni scadono insieme, compaiono qui per l’approvazione.
overview-add-client = Aggiungi applicazione
overview-invite = Invita utenti
overview-attention = Richiede attenzione
overview-no-tasks = Nulla richiede attenzione
overview-no-tasks-detail = Qui compaiono le richieste e i problemi da risolvere.
overview-view-users = Mostra utenti
overview-webhook-failing = Le consegne a «{ $name }» non riescono
overview-webhook-restored = Le consegne a «{ $name }» sono sospese dopo un ripristino
overview-deliveries = Mostra consegne
overview-just-now = Proprio ora

# Statistics tiles and chart cards.
overview-percent = { $percent }%
overview-new-users = { $number } in più in 30 giorni
overview-active = Attivi in 14 giorni
overview-active-share = { $share } degli utenti
overview-factor = MFA
overview-factor-count =
    { $count ->
        [one] { $number } utente ha un secondo fattore
       *[other] { $number } utenti hanno un secondo fattore
    }
overview-failed = Accessi non riusciti
overview-failed-none = Nessuno in 30 giorni
overview-failed-peak = Picco: { $date }
overview-total = { $number } negli ultimi 30 giorni
overview-legend-successful = Riusciti
overview-legend-failed = Non riusciti
overview-by-client = Per applicazione
overview-no-chart = Ancora nulla da mostrare
overview-no-chart-detail = Il grafico compare quando i membri iniziano a usare le applicazioni.

# The set-up checklist.
setup-welcome = Benvenuti in Woad, { $name }
setup-intro = Il realm è attivo. Ancora pochi passi e sarà pronto per i primi membri.
setup-progress = { $done } di { $total }
setup-title = Configura il realm
setup-hide = Nascondi l’elenco
setup-show = Mostra i passaggi
setup-done = Fatto:
setup-edit = Modifica
setup-name = Dai un nome all’organizzazione
setup-name-detail = Nome e contatto di assistenza compaiono nella pagina di accesso.
setup-name-action = Imposta il nome
setup-help-action = Aggiungi contatto
setup-test-detail = Verifichi la consegna e l’aspetto delle email.
setup-test-action = Prova l’invio
setup-email = Attiva le notifiche email
setup-email-detail = Una volta scelta la lingua, i membri vengono avvisati delle modifiche al proprio account.
setup-email-operator = L’operatore deve prima configurare un server di posta.
setup-email-action = Scegli la lingua
setup-factor = Proteggi l’account
setup-factor-detail = Gli amministratori dovrebbero usare una passkey o un’app di autenticazione.
setup-factor-action = Aggiungi secondo fattore
setup-client = Aggiungi la prima applicazione
setup-client-detail = Con impostazioni pronte da incollare.
setup-source = Collega una fonte di identità
setup-source-detail = I membri usano l’account del proprio istituto: eduGAIN, LDAP o OIDC.
setup-source-action = Collega
setup-aup = Pubblica le condizioni d’uso
setup-aup-detail = I membri le accettano al primo accesso.
setup-invite = Invita i colleghi
setup-invite-detail = Basta incollare un elenco di indirizzi email o condividere un link.
setup-import = Esiste già un elenco di utenti?
setup-import-action = Importa gli utenti
setup-endpoints = Endpoint
setup-issuer = URL dell’issuer
setup-login-url = Pagina di accesso per i membri

# The cluster page and card.
cluster-intro = I server che ospitano questo realm. Solo gli operatori possono modificarli.
cluster-healthy = Operativo
cluster-healthy-detail = I nodi non segnalano problemi.
cluster-degraded = Degradato
cluster-degraded-detail = Il cluster risponde, ma richiede attenzione. L’operatore dovrebbe eseguire «woadctl cluster doctor».
cluster-no-quorum = Nessun quorum
cluster-no-quorum-detail = I nodi online sono troppo pochi per salvare le modifiche. Contattare subito l’operatore.
cluster-unknown = Lo stato del cluster non è al momento disponibile
cluster-online = Nodi online
cluster-online-count = { $online } di { $total }
cluster-tolerance = Tolleranza ai guasti
cluster-tolerance-detail = Nodi votanti che possono ancora guastarsi
cluster-backup = Ultimo backup
cluster-no-backup = Nessuno noto
cluster-no-backup-detail = L’operatore può pianificare i backup
cluster-version = Versione
cluster-status = Stato
cluster-nodes = Nodi
cluster-node = Nodo { $id }
cluster-reachable = Online
cluster-unreachable = Non risponde
cluster-disk-low = Poco spazio su disco
cluster-disk-full = Disco pieno
cluster-leader = Leader
cluster-follower = Follower
cluster-learner = In ingresso
cluster-read-replica = Replica di lettura
