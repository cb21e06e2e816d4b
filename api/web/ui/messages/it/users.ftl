# Everybody, and what is done with several people.
people-title = Persone
people-new = Aggiungi una persona
people-search = Nome, nome utente, indirizzo o certificato
people-search-names = Nome o nome utente
people-filter = Quali persone
people-only-all = Tutte
people-only-suspended = Sospese
people-only-role = Con un ruolo
people-only-ending = In scadenza
# Joined by commas: "12 people, suspended, with “vogt”".
people-count =
    { $count ->
        [0] Nessuno
        [one] 1 persona
       *[other] { $number } persone
    }
people-count-many = Più di { $number } persone
people-count-suspended = account sospeso
people-count-role = con un ruolo
people-count-ending = account in scadenza entro due settimane
people-count-search = con “{ $search }”
people-order = Ordine
people-by-name = Per nome
people-by-user-name = Per nome utente
people-by-newest = Prima le più recenti
people-since = Iscrizione
people-note-suspended = account sospeso
people-note-ended = account scaduto ({ $day })
people-note-ends = scadenza: { $day }

people-choose = Seleziona più persone
people-choose-end = Torna all’elenco
people-pick = Seleziona { $name }
people-all = Tutti i risultati: { $people }
people-suspend = Sospendi
people-let-in = Riattiva
people-join = Aggiungi a un gruppo
people-leave = Rimuovi da un gruppo
people-end = Imposta un ultimo giorno

people-ask-suspend-one = Sospendere { $name }?
people-ask-suspend =
    { $count ->
        [one] Sospendere 1 persona?
       *[other] Sospendere { $number } persone?
    }
people-ask-let-in-one = Riattivare { $name }?
people-ask-let-in =
    { $count ->
        [one] Riattivare 1 persona?
       *[other] Riattivare { $number } persone?
    }
people-ask-join-one = A quale gruppo aggiungere { $name }?
people-ask-join =
    { $count ->
        [one] A quale gruppo aggiungere 1 persona?
       *[other] A quale gruppo aggiungere { $number } persone?
    }
people-ask-leave-one = Rimuovere { $name } da un gruppo?
people-ask-leave =
    { $count ->
        [one] Rimuovere 1 persona da un gruppo?
       *[other] Rimuovere { $number } persone da un gruppo?
    }
people-ask-end-one = Qual è l’ultimo giorno per { $name }?
people-ask-end =
    { $count ->
        [one] Qual è l’ultimo giorno per 1 persona?
       *[other] Qual è l’ultimo giorno per { $number } persone?
    }
people-ask-these = Si tratta di: { $names }.
people-ask-all = Riguarda tutti i risultati dell’elenco: { $people }.
people-ask-changed = Dopo la domanda l’elenco è cambiato. Ora è così.
people-ask-left = Per gli altri non c’è stato ancora tempo.
people-ask-suspended-one = Non sarà possibile accedere fino alla riattivazione.
people-ask-suspended = Le loro sessioni saranno chiuse e non potranno accedere fino alla riattivazione. Le applicazioni perderanno l’accesso.
people-ask-sessions =
    { $count ->
        [one] 1 sessione sarà chiusa.
       *[other] { $count } sessioni saranno chiuse.
    }
people-ask-applications =
    { $count ->
        [one] 1 applicazione perderà l’accesso.
       *[other] { $count } applicazioni perderanno l’accesso.
    }
people-ask-let-in-means = Sarà di nuovo possibile accedere. Ciò che è stato chiuso resta chiuso.
people-ask-end-means = Dopo quel giorno non sarà più possibile accedere.
people-group = Gruppo
people-last-day = Ultimo giorno
people-last-day-hint = Nel formato 2027-01-31. Lasci vuoto se non c’è.
people-need-group = Scelga un gruppo.

people-done-suspend-one = { $name }: account sospeso.
people-done-suspend =
    { $count ->
        [one] 1 account è stato sospeso.
       *[other] { $number } account sono stati sospesi.
    }
people-done-let-in-one = { $name } può accedere di nuovo.
people-done-let-in =
    { $count ->
        [one] 1 persona può accedere di nuovo.
       *[other] { $number } persone possono accedere di nuovo.
    }
people-done-join-one = { $name } fa parte del gruppo.
people-done-join =
    { $count ->
        [one] 1 persona è entrata nel gruppo.
       *[other] { $number } persone sono entrate nel gruppo.
    }
people-done-leave-one = { $name } ha lasciato il gruppo.
people-done-leave =
    { $count ->
        [one] 1 persona ha lasciato il gruppo.
       *[other] { $number } persone hanno lasciato il gruppo.
    }
people-done-end-one = L’ultimo giorno di { $name } è stato modificato.
people-done-end =
    { $count ->
        [one] L’ultimo giorno di 1 persona è stato modificato.
       *[other] L’ultimo giorno di { $number } persone è stato modificato.
    }
people-was-so = Era già tutto così.
people-back = È tutto come prima.
people-none-chosen = Nessuna persona selezionata: non è stato fatto nulla.
people-none-to-suspend = Qui non c’è nessuno che Lei possa sospendere.
people-none-to-let-in = Qui nessuno è sospeso.
people-gone = Qui non c’è più nessuno.
people-not-allowed = { $name }: Lei non ha il diritto di farlo.
people-not-last = { $name }: l’organizzazione resterebbe senza amministratori.
people-not-many = { $name }: i gruppi sarebbero troppi.
people-not-gone = { $name }: non esiste più.
people-not-possible = { $name }: non è possibile.
people-not-known = { $name }: non si sa ancora se sia stato fatto.
people-not-now = { $name }: non ha funzionato. Riprovi.
people-not-more = E altri { $number }.
people-not-back =
    { $count ->
        [one] Non è stato possibile ripristinare 1 persona.
       *[other] Non è stato possibile ripristinare { $count } persone.
    }

# A person's page.
person-edit = Modifica i dati
person-suspended = Account sospeso dal giorno { $day }.
person-ended = L’account è scaduto il giorno { $day }.
person-temporary-password = La password è provvisoria: al prossimo accesso ne sarà scelta una nuova.
person-has-to-sign = Al prossimo accesso vanno firmate le regole d’uso.
person-needs-factor = La persona dovrà aggiungere un secondo fattore al prossimo accesso.
person-passkeys = { $count } passkey
person-reset-factors = Rimuovi tutti i secondi fattori
person-ask-reset-factors = Rimuovere tutti i secondi fattori di { $name }?
person-means-reset-factors = Le sue sessioni vengono chiuse, e la password basterà poi per entrare o aggiungere un nuovo fattore. Si accerti che la richiesta venga proprio da questa persona: la richiami.
person-done-reset-factors = I secondi fattori sono stati rimossi.
person-incomplete = Mancano alcuni dati, che saranno chiesti al prossimo accesso.
person-folded = { $count } voci
person-groups = Gruppi
person-groups-none = In nessun gruppo.
person-group-from = inizio: { $day }
person-group-until = scadenza: { $day }
person-leave = Rimuovi da { $group }
person-roles = Ruoli
person-role-reader = Lettura
person-role-reader-gives = vede tutto e non modifica nulla
person-role-auditor = Audit
person-role-auditor-gives = vede tutto, anche la cronologia
person-role-people = Amministrazione delle persone
person-role-people-gives = gestisce persone e gruppi
person-role-applications = Amministrazione delle applicazioni
person-role-applications-gives = gestisce le applicazioni
person-role-administrator = Amministrazione
person-role-administrator-gives = può fare tutto
person-role-managing = Responsabile di un gruppo
person-role-manager-gives = gestisce il gruppo e i suoi sottogruppi
person-role-manager = Responsabile di { $group }
person-role-by = dal gruppo { $group }
person-withdraw-role = Revoca: { $role }
person-signing-in = Accesso
person-password-forbidden = nessuna: accesso tramite un altro servizio
person-password-none = non ancora impostata
person-mail-link = Invia per e-mail un link per sceglierne una nuova
person-show-link = Mostra un link da consegnare
person-certificate-ended = scaduto
person-unlink = Scollega { $what }
person-sessions =
    { $count ->
        [0] Nessuna sessione aperta
        [one] Una sessione aperta
       *[other] { $count } sessioni aperte
    }
person-last-login = ultimo accesso: { $day }
person-applications = Applicazioni
person-access-since = consentita il giorno { $day }
person-application-own = la gestisce
person-withdraw-access = Revoca l’accesso a { $application }
person-attributes = Attributi
person-labels = Etichette
person-remove-note = Rimuovi { $name }
person-account = Account
person-ends = Ultimo giorno: { $day }
person-rules-signed = Regole d’uso firmate il giorno { $day }
person-rules-former = una versione precedente
person-rules-unsigned = Regole d’uso non firmate
person-ask-again = Chiedi di firmare di nuovo
person-sign-for = Segna come firmate
person-delete = Elimina l’account
person-erase = Cancella tutti i dati
person-more = Aggiungi
person-more-hint = Ruoli, certificati, chiavi, altre identità, attributi, etichette
person-give-role = Assegna un ruolo
person-add-certificate = Aggiungi un certificato
person-add-key = Aggiungi una chiave SSH
person-add-login = Collega un’altra identità
person-set-attribute = Imposta un attributo
person-set-label = Imposta un’etichetta
person-history = Cronologia di questo account

# Questions on it.
person-add = Aggiungi
person-give = Assegna
person-withdraw = Revoca
person-unlink-it = Scollega
person-ask-end-access = Chiudere tutte le sessioni di { $name }?
person-ask-withdraw = Revocare l’accesso di questa applicazione all’account di { $name }?
person-ask-certificate = Un certificato di { $name }
person-ask-key = Una chiave SSH di { $name }
person-ask-login = Un’altra identità di { $name }
person-ask-unlink = Scollegare questo elemento dall’account di { $name }?
person-ask-role = Quale ruolo assegnare a { $name }?
person-ask-withdraw-role = Revocare questo ruolo a { $name }?
person-ask-sign-again = Chiedere a { $name } di firmare di nuovo le regole d’uso?
person-ask-sign-for = { $name } ha firmato altrove le regole d’uso?
person-ask-attribute = Un attributo di { $name }
person-ask-label = Un’etichetta di { $name }
person-ask-delete = Eliminare l’account di { $name }?
person-ask-erase = Cancellare tutti i dati di { $name }?
person-means-end-access = Anche le applicazioni perdono l’accesso. La password resta.
person-means-withdraw = Chiederà l’accesso al prossimo utilizzo.
person-means-unlink = Non sarà più possibile accedere in questo modo.
person-means-withdraw-role = Tutte le sue sessioni saranno chiuse.
person-means-sign-again = Fino ad allora l’account non ottiene nulla di nuovo.
person-means-attribute = Le applicazioni possono vederlo.
person-means-delete = È definitivo. La cronologia continuerà a citare l’account.
person-means-erase = È definitivo. Nomi, indirizzi e ogni altro dato conservato qui spariscono, anche dalla cronologia e dalle e-mail in attesa. Il nome utente non sarà dato a nessun altro.
person-loses-groups =
    { $count ->
        [one] 1 gruppo perde un membro.
       *[other] { $count } gruppi perdono un membro.
    }
person-loses-identities =
    { $count ->
        [one] 1 certificato, chiave o identità sparisce.
       *[other] { $count } certificati, chiavi e identità spariscono.
    }
person-loses-own =
    { $count ->
        [one] 1 applicazione perde un responsabile.
       *[other] { $count } applicazioni perdono un responsabile.
    }
person-certificate = Certificato
person-certificate-hint = Il suo testo, che inizia con -----BEGIN CERTIFICATE-----
person-names-hint = Senza il testo bastano i suoi due nomi.
person-key = Chiave pubblica
person-key-hint = Una riga, come in id_ed25519.pub
person-login-kind = Che tipo di identità è?
person-login-issuer = Emittente
person-login-issuer-hint = L’indirizzo del provider, o il suo entity ID.
person-login-subject = Soggetto
person-login-subject-hint = Il nome che il provider dà a questa persona.
person-role = Ruolo
person-role-group = Gruppo, per un responsabile
person-role-until = Ultimo giorno
person-role-until-hint = Nel formato 2027-01-31. Lasci vuoto se il ruolo non ha scadenza.
person-signed-on = Data della firma
person-signed-on-hint = Nel formato 2027-01-31. Lasci vuoto per oggi.
person-note-name = Nome
person-note-value = Valore
person-label-hint = Per esempio site, o con un prefisso: example.org/site

# What became of it.
person-done-profile = I dati sono stati salvati.
person-done-added = Ora è collegato all’account.
person-done-unlinked = È stato scollegato.
person-done-role = Il ruolo è stato assegnato.
person-done-role-withdrawn = Il ruolo è stato revocato.
person-done-end-access = Tutte le sessioni e tutti i token sono terminati.
person-done-ask-again = Le regole d’uso vanno firmate di nuovo.
person-done-sign-for = La firma è stata annotata.
person-done-note = Salvato.
person-done-mailed = Un link per una nuova password è stato inviato a { $address }.
person-done-delete = L’account di { $name } è stato eliminato.
person-done-erase = I dati di { $name } sono stati cancellati. Le ultime tracce spariranno entro pochi minuti.
person-not-taken = È già di un altro account.
person-not-erased = Apparteneva a qualcuno i cui dati sono stati cancellati. Un gestore può renderlo di nuovo utilizzabile.
person-not-last = L’organizzazione resterebbe senza amministratori. Ne nomini prima un altro.
person-not-held = Questo ruolo non ha scadenza. Lo revochi prima di assegnarlo per un periodo.
person-not-yet = Non è ancora possibile: i server dell’organizzazione sono in aggiornamento.
person-not-active = L’account è sospeso o scaduto, quindi nessun link funzionerebbe.
person-not-mailed = Non è possibile inviare e-mail. Mostri invece un link e lo consegni.
person-not-ruled = Non ci sono regole d’uso.
person-not-possible = Questo valore non va bene qui. Lo controlli.
person-name-taken = Questo nome utente è già in uso.
person-email-taken = Qualcuno ha già questo indirizzo.

person-link-copy = Copia il link
person-link-title = Un link per { $name }
person-link-words = Chi lo apre sceglie la password di questo account. Vale una sola volta, fino a: { $until }. Viene mostrato solo ora.
person-link-done = Fatto

# Their details.
person-details = Altri dati
person-shown-name = Nome visualizzato
person-language = Lingua
person-external-id = ID esterno
person-program = È l’account di un programma

# A new account.
person-new-submit = Crea l’account
person-new-user-name-hint = Lasci vuoto per ricavarlo dall’indirizzo.
person-new-need-user-name = Dall’indirizzo non si ricava un nome utente. Ne scelga uno.
person-new-link = Come consegnare il link per la prima password?
person-new-mail = Per e-mail
person-new-show = Lo consegna Lei
person-new-show-hint = compare al prossimo passo e vale un’ora
person-new-made = L’account è stato creato.
person-new-mailed = L’account è stato creato. Il link per la password è stato inviato a { $address }.
person-new-not-mailed = L’account è stato creato, ma non è stato possibile inviare l’e-mail. Mostri invece un link e lo consegni.
