# Pages for approving or rejecting registration requests.
requests-pages = Richieste
requests-registrations = Account
requests-groups = Adesioni
requests-invitations = Inviti
requests-count =
    { $count ->
        [0] Nessuno attende la Sua decisione.
        [one] 1 persona chiede un account.
       *[other] { $count } persone chiedono un account.
    }
requests-found =
    { $count ->
        [0] Nessuna persona in attesa ha queste parole nel nome o nell’indirizzo.
        [one] 1 persona in attesa ha queste parole nel nome o nell’indirizzo.
       *[other] { $count } persone in attesa hanno queste parole nel nome o nell’indirizzo.
    }
requests-search = Nome o e-mail
requests-choose = Seleziona
requests-more = Dettagli
requests-unproved = E-mail non confermata
requests-waits = In attesa da { $duration }
requests-decide = Richieste selezionate
requests-decide-one = La Sua decisione
requests-intro = Richieste di adesione e inviti per nuovi utenti.
requests-request = Richiesta
requests-status = Stato
requests-empty = Nessuna richiesta
requests-empty-text = Qui compaiono le richieste di account.
group-requests-empty-text = Qui compaiono le richieste di adesione ai gruppi gestiti.
requests-select-hint = Le richieste selezionate si possono rifiutare o approvare insieme.
requests-approve = Approva
requests-reject-title = Rifiuta…
requests-reason = Motivo
requests-tell = Avvisa per e-mail
requests-reject = Rifiuta
requests-none-chosen = Non ha selezionato nessuno, quindi non è cambiato nulla.

requests-approved = { $name } ha un account.
requests-rejected = { $name }: richiesta rifiutata.
requests-approved-by = { $name } ha un account: { $by } ha approvato prima di Lei.
requests-rejected-by = { $name }: richiesta rifiutata da { $by }.
requests-waits-on = { $name } è ancora in attesa. { $reason }
requests-name-taken = Il nome utente è già in uso.
requests-email-taken = Un membro ha già questo indirizzo e-mail.
requests-certificate-taken = Un membro ha già questo certificato.
requests-linked-account = Accede con
requests-explain-erased = L’indirizzo o il certificato apparteneva a qualcuno i cui dati sono stati cancellati. I gestori del servizio possono renderlo di nuovo utilizzabile.
requests-explain-other = Non è stato possibile creare l’account come richiesto.

requests-alike = Forse è { $name }: { $reason }.
requests-alike-certificate = stesso certificato
requests-alike-certificate-name = stesso nome nel certificato
requests-alike-address = stesso indirizzo e-mail
requests-alike-name = nome simile
requests-ask = Chiedi se è il suo account
requests-asked = Un’e-mail ha chiesto a questa persona se l’account è il suo.
requests-ask-done = La domanda è partita. Se la risposta è sì, l’account riceverà ciò che è stato richiesto.
requests-invited = L’invito è stato inviato a { $address }, ma la richiesta arriva da un altro indirizzo.
requests-invited-lapsed = L’invito viene da qualcuno che non può più invitare.
requests-invited-gone = L’invito non vale più: lo ha usato qualcun altro, oppure è stato ritirato o è scaduto.

requests-explain = Motivo della richiesta
requests-since = Data della richiesta
requests-state-new = L’indirizzo non è ancora confermato. Può decidere comunque.
requests-state-confirmed = L’indirizzo è confermato. Manca la decisione.
requests-state-approved = Questa richiesta è approvata.
requests-state-rejected = Questa richiesta è rifiutata.
requests-again-title = L’e-mail non è arrivata?
requests-again-text = La persona riceverà un nuovo link e quello precedente non funzionerà più. Se l’indirizzo è sbagliato, lo corregga qui.
requests-again = Invia di nuovo l’e-mail
requests-again-done = L’e-mail è partita.
requests-email-unavailable = Al momento non è possibile inviare e-mail. Riprovi più tardi.
requests-changed = Nel frattempo la situazione è cambiata, quindi non è stato fatto nulla.
