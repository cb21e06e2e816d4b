# Group membership requests: the pages for members and for approvers.
groups-none = Non fa ancora parte di alcun gruppo.
groups-managed = Lo gestisce Lei
groups-until = Fino al
groups-leave = Lascia
groups-leave-title = Lasciare { $group }?
groups-leave-text = Perderà i diritti dei suoi membri. Per rientrare dovrà chiederlo ai responsabili.
groups-leave-below =
    { $count ->
        [one] Lascerà anche il sottogruppo di cui fa parte.
       *[other] Lascerà anche i { $count } sottogruppi di cui fa parte.
    }
groups-leave-submit = Lascia il gruppo
groups-left = Non fa più parte di { $group }.
groups-leave-mandatory = Non può lasciare { $group } autonomamente, perché ai suoi membri si applicano restrizioni. Si rivolga a un responsabile del gruppo o a un amministratore.
groups-leave-from-source = La sua appartenenza a { $group } proviene dal servizio che gestisce il suo account. Va terminata lì.
groups-title = Entra in un gruppo
groups-text = I gruppi danno accesso ad applicazioni e dati. I responsabili approvano le richieste di adesione.
groups-notes = Perché vuole entrare?
groups-notes-hint = Lo leggerà chi decide.
groups-ask = Invia la richiesta
groups-join-title = Richiesta di adesione a { $group }
groups-request = Chiedi di aderire
groups-search = Nome del gruppo
groups-found =
    { $count ->
        [one] { $count } gruppo
       *[other] { $count } gruppi
    }
groups-no-match = Nessun gruppo trovato
groups-previous = Gruppi precedenti
groups-next = Altri gruppi
groups-badge-member = Membro
groups-badge-requested = Richiesto
groups-unknown = Non esiste un gruppo con questo nome.
groups-member = Fa già parte di questo gruppo.
groups-asked = Ha già chiesto di entrare in questo gruppo.
groups-too-many = Troppe Sue richieste sono in attesa. Ne ritiri una, oppure riprovi più tardi.
groups-too-early = Non è ancora possibile: i server dell’organizzazione sono in aggiornamento.
groups-own = Le Sue richieste
groups-pending = In attesa di approvazione
groups-approved = Fa parte del gruppo.
groups-rejected = Respinta: { $reason }
groups-revoke = Ritira
groups-done-asked = Decideranno i responsabili del gruppo.
groups-done-revoked = La richiesta è stata ritirata.

group-requests-title = Richieste di adesione
group-requests-count =
    { $count ->
        [0] Nessuna richiesta attende la Sua decisione.
        [one] 1 richiesta attende la Sua decisione.
       *[other] { $count } richieste attendono la Sua decisione.
    }
group-requests-found =
    { $count ->
        [0] Nessuna richiesta in attesa ha queste parole nel nome, nell’indirizzo o nel gruppo.
        [one] 1 richiesta in attesa ha queste parole nel nome, nell’indirizzo o nel gruppo.
       *[other] { $count } richieste in attesa hanno queste parole nel nome, nell’indirizzo o nel gruppo.
    }
group-requests-search = Nome, indirizzo o gruppo
group-requests-more = Ce ne sono altre. Compariranno qui man mano che risponde a queste.
group-requests-ends = L’adesione scade il
group-requests-ends-hint = L’ultimo giorno nel gruppo. Vuoto per nessuna scadenza.
group-requests-invalid-date = Questa non è una data. La scriva così: 2027-01-31.
group-requests-reason-hint = Lo leggerà la persona interessata.
group-requests-no-reason = Indichi il motivo: sarà comunicato alla persona.
group-requests-approved = { $name } fa parte del gruppo { $group }.
group-requests-rejected = { $name }: richiesta rifiutata per il gruppo { $group }.
group-requests-still = { $name } è ancora in attesa per il gruppo { $group }. Può decidere solo un amministratore, oppure la data è passata.
group-requests-gone = Una richiesta non esiste più: la persona l’ha ritirata.

group-ends-title = Appartenenze in scadenza
group-ends-count =
    { $count ->
        [0] Nessuna appartenenza a questo gruppo scade entro due mesi.
        [one] 1 appartenenza a questo gruppo scade entro due mesi.
       *[other] { $count } appartenenze a questo gruppo scadono entro due mesi.
    }
group-ends-until = Scade il
group-ends-new = Nuova scadenza
group-ends-extend = Prolunga
group-ends-done = Le appartenenze sono state prolungate.
group-ends-partly = Solo una parte delle appartenenze selezionate è stata prolungata ({ $count }).
group-ends-above = Nessuno può restare più a lungo che nel gruppo superiore. Prima va prolungata l’appartenenza a quello.
group-ends-above-day = Nessuno può restare più a lungo che nel gruppo superiore. Scelga una data non successiva al { $day }, oppure faccia prima prolungare l’appartenenza a quello.
group-ends-not-later = Scelga un giorno successivo all’ultimo giorno attuale.
group-ends-left = Nel frattempo qualcuno ha lasciato il gruppo.
