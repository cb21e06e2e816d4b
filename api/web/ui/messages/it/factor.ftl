# Multi-factor authentication: verification, setup, passkeys, recovery codes and the account's list of factors.
factor-heading = Verifica in due passaggi
factor-title = Confermi la Sua identità
factor-text = L’account { $user } ha un secondo fattore.
factor-code = Codice a sei cifre dell’app di autenticazione
factor-submit = Conferma
factor-code-wrong = Il codice non è corretto. Inserisca quello che l’app mostra ora e controlli l’orologio del telefono.
factor-code-used = Questo codice è già stato usato. Attenda il successivo.
factor-code-blocked = Dopo troppi codici errati l’app è bloccata. Usi un codice di recupero o una passkey e cambi la password: qualcuno potrebbe conoscerla.
factor-lost = Ha perso il dispositivo?
factor-ask = Non ha un codice di recupero? Chieda a { $contact } di rimuovere i Suoi secondi fattori.
factor-ask-general = Non ha un codice di recupero? Chieda a un amministratore di { $organisation } di rimuovere i Suoi secondi fattori.

factor-add = Aggiungi un secondo fattore
factor-add-text = Con un secondo fattore, una password rubata non basta per accedere come { $user }.
factor-required-text = Per proseguire, l’account { $user } richiede un secondo fattore.
factor-not-now = Non ora
factor-added = Il secondo fattore è stato aggiunto.
factor-app = App di autenticazione
factor-app-text = Inquadri l’immagine con un’app di autenticazione e inserisca il codice che mostra.
factor-app-replaces = La nuova app sostituisce quella attuale. Finché non ne inserisce il codice, quella attuale resta valida.
factor-app-qr = Codice QR per un’app di autenticazione
factor-app-key = Oppure inserisca questa chiave nell’app:
factor-app-add = Aggiungi l’app

factor-email-text = Prima inviamo un link al Suo indirizzo e-mail, per verificare che l’account sia Suo.
factor-email-send = Invia il link
factor-email-sent = Il link è in arrivo. Lo apra in questo browser entro dieci minuti.
factor-email-too-many = Sono state richieste troppe e-mail. Riprovi tra un’ora.
factor-email-failed = Al momento non è possibile inviare e-mail al Suo indirizzo. Riprovi più tardi o contatti un amministratore.
factor-email-elsewhere = Questo link vale una volta, per dieci minuti e solo nel browser in cui è stato richiesto. Lo copi lì, oppure acceda qui e ne richieda uno nuovo.

factor-passkey = Passkey
factor-passkey-text = Il telefono, il computer o una chiave di sicurezza. Un sito falso non può usarla.
factor-passkey-label = Il suo nome, per esempio “Portatile” (facoltativo)
factor-passkey-alone = Accedi solo con la passkey, senza password
factor-passkey-add = Aggiungi una passkey
factor-passkey-use = Usa una passkey
factor-passkey-sign-in = Accedi con una passkey
factor-passkey-sign-in-text = Con una passkey aggiunta al Suo account. Il dispositivo chiede il PIN, l’impronta o il volto.
factor-passkey-password = Accedi con la password
factor-passkey-unsupported = Le passkey richiedono JavaScript e un browser che le supporti.
factor-passkey-cancelled = L’operazione è stata annullata, oppure il dispositivo non può trovare o creare una passkey adatta. Può riprovare.
factor-passkey-expired = La pagina è rimasta aperta troppo a lungo. Usi di nuovo la passkey.
factor-passkey-rejected = Questa passkey non è registrata qui, oppure l’account non può essere usato.
factor-passkey-not-alone = Questa passkey da sola non basta. Acceda con la password e la usi dopo.
factor-passkey-key = Questo dispositivo crea un tipo di chiave non supportato. Ne usi un altro, oppure un’app.
factor-passkey-known = Ha già aggiunto questa passkey.
factor-passkey-too-many = Ha raggiunto il numero massimo di passkey. Ne rimuova prima una.
factor-passkey-bad-label = Il nome della passkey è troppo lungo o contiene caratteri non visualizzabili.

factor-trust-hint = Solo su un dispositivo personale. Non ha effetto se usa un codice di recupero.
factor-trust = { $days ->
    [one] Considera attendibile questo browser per { $days } giorno
   *[other] Considera attendibile questo browser per { $days } giorni
}

factor-offer-title = Acceda più in fretta con una passkey
factor-offer-text = La password è impostata e l’accesso è stato effettuato. La prossima volta possono bastare l’impronta, il volto o il PIN.
factor-offer-effect = Una passkey attiva anche la verifica in due passaggi: la sola password non basterà più. La aggiunga solo su un suo dispositivo.

trusted-title = Dispositivi attendibili
trusted-text = In questi browser può accedere senza il secondo fattore. Alcune applicazioni lo richiedono comunque.
trusted-none = Nessun dispositivo attendibile
trusted-how = Quando viene richiesto il secondo fattore, può considerare attendibile il browser.
trusted-off = I dispositivi attendibili non sono disponibili per il suo account.
trusted-current = Questo browser
trusted-added = Aggiunto il
trusted-expires = Scade il
trusted-remove = Rimuovi
trusted-removal = Tutti i dispositivi vengono rimossi se cambia la password o i secondi fattori, oppure esce ovunque.
trusted-removed = Il dispositivo non è più attendibile.
trusted-unknown = Questo non è uno dei suoi dispositivi attendibili.

factor-recovery-title = I Suoi codici di recupero
factor-recovery-text = Se perde il dispositivo, ciascuno di questi codici lo sostituisce una volta. Li stampi o li conservi in un gestore di password. Vengono mostrati solo ora.
factor-recovery-saved = Li ho salvati
factor-recovery-download = Scarica
factor-add-repeated = Il modulo è scaduto o è già stato inviato. Controlli qui sotto i Suoi secondi fattori. Se non ha salvato i codici di recupero, ne crei di nuovi.
factor-already-added-title = Ha già aggiunto un secondo fattore
factor-already-added-text = Il nuovo invio del modulo non ha cambiato nulla. I codici di recupero vengono mostrati una sola volta. Se non li ha salvati, completi l’accesso e ne crei di nuovi nella sezione Sicurezza del Suo account.
factor-recovery-file = Codici di recupero di { $user }, scaricati il { $day }. Ogni codice vale una sola volta.
factor-recovery-code = Codice di recupero
factor-recovery-submit = Usa il codice di recupero
factor-recovery-wrong = Non è uno dei Suoi codici di recupero, oppure è già stato usato.
factor-recovery-left = { $count ->
    [one] Resta { $count } codice di recupero.
   *[other] Restano { $count } codici di recupero.
}
factor-renew = Crea nuovi codici di recupero
factor-renew-title = Creare nuovi codici di recupero?
factor-renew-text = I codici attuali non saranno più validi.
factor-renew-outdated = Non sono stati creati nuovi codici, perché la pagina non era aggiornata. Se ha appena salvato nuovi codici, restano validi. Altrimenti ne crei di nuovi.

factor-none = Non ha un secondo fattore: chi conosce la Sua password può accedere al posto Suo.
factor-alone = basta da sola
factor-remove-title = Rimuovere questo secondo fattore?
factor-remove-text = Non potrà più usarlo per accedere. Se è l’ultimo, anche i codici di recupero decadono e la sola password apre l’account.
factor-removed = Il secondo fattore è stato rimosso.
factor-last = Un secondo fattore è obbligatorio per Lei. Ne aggiunga un altro prima di rimuovere questo.
factor-last-passkey = Questa passkey è il suo unico modo per accedere. Ne aggiunga un’altra prima di rimuoverla.
factor-again = Ha effettuato di nuovo l’accesso. Nulla è ancora cambiato: ora può farlo.
