# The user list and bulk actions.
users-title = Persone
users-new = Aggiungi una persona
users-search = Nome, nome utente, indirizzo o certificato
users-search-names = Nome o nome utente
users-filter = Quali persone
users-only-all = Tutte
users-only-suspended = Sospese
users-only-role = Con un ruolo
users-only-ending = In scadenza
# Parts of the result summary, joined by commas: "12 people, suspended, with “vogt”".
users-count =
    { $count ->
        [0] Nessuno
        [one] 1 persona
       *[other] { $number } persone
    }
users-count-many = Più di { $number } persone
users-count-suspended = account sospeso
users-count-role = con un ruolo
users-count-ending = account in scadenza entro due settimane
users-count-search = con “{ $search }”
users-order = Ordine
users-by-name = Per nome
users-by-user-name = Per nome utente
users-by-newest = Prima le più recenti
users-since = Iscrizione
users-note-suspended = account sospeso
users-note-ended = account scaduto ({ $day })
users-note-ends = scadenza: { $day }

users-choose = Seleziona più persone
users-choose-end = Torna all’elenco
users-pick = Seleziona { $name }
users-all = Tutti i risultati: { $users }
users-suspend = Sospendi
users-resume = Riattiva
users-join = Aggiungi a un gruppo
users-leave = Rimuovi da un gruppo
users-end = Imposta un ultimo giorno

users-ask-suspend-one = Sospendere { $name }?
users-ask-suspend =
    { $count ->
        [one] Sospendere 1 persona?
       *[other] Sospendere { $number } persone?
    }
users-ask-resume-one = Riattivare { $name }?
users-ask-resume =
    { $count ->
        [one] Riattivare 1 persona?
       *[other] Riattivare { $number } persone?
    }
users-ask-join-one = A quale gruppo aggiungere { $name }?
users-ask-join =
    { $count ->
        [one] A quale gruppo aggiungere 1 persona?
       *[other] A quale gruppo aggiungere { $number } persone?
    }
users-ask-leave-one = Rimuovere { $name } da un gruppo?
users-ask-leave =
    { $count ->
        [one] Rimuovere 1 persona da un gruppo?
       *[other] Rimuovere { $number } persone da un gruppo?
    }
users-ask-end-one = Qual è l’ultimo giorno per { $name }?
users-ask-end =
    { $count ->
        [one] Qual è l’ultimo giorno per 1 persona?
       *[other] Qual è l’ultimo giorno per { $number } persone?
    }
users-ask-these = Si tratta di: { $names }.
users-ask-all = Riguarda tutti i risultati dell’elenco: { $users }.
users-ask-changed = Dopo la domanda l’elenco è cambiato. Ora è così.
users-ask-left = Per gli altri non c’è stato ancora tempo.
users-ask-suspended-one = Non sarà possibile accedere fino alla riattivazione.
users-ask-suspended = Le loro sessioni saranno chiuse e non potranno accedere fino alla riattivazione. Le applicazioni perderanno l’accesso.
users-ask-sessions =
    { $count ->
        [one] 1 sessione sarà chiusa.
       *[other] { $count } sessioni saranno chiuse.
    }
users-ask-applications =
    { $count ->
        [one] 1 applicazione perderà l’accesso.
       *[other] { $count } applicazioni perderanno l’accesso.
    }
users-ask-resume-means = Sarà di nuovo possibile accedere. Ciò che è stato chiuso resta chiuso.
users-ask-end-means = Dopo quel giorno non sarà più possibile accedere.
users-group = Gruppo
users-last-day = Ultimo giorno
users-last-day-hint = Nel formato 2027-01-31. Lasci vuoto se non c’è.
users-need-group = Scelga un gruppo.

users-done-suspend-one = { $name }: account sospeso.
users-done-suspend =
    { $count ->
        [one] 1 account è stato sospeso.
       *[other] { $number } account sono stati sospesi.
    }
users-done-resume-one = { $name } può accedere di nuovo.
users-done-resume =
    { $count ->
        [one] 1 persona può accedere di nuovo.
       *[other] { $number } persone possono accedere di nuovo.
    }
users-done-join-one = { $name } fa parte del gruppo.
users-done-join =
    { $count ->
        [one] 1 persona è entrata nel gruppo.
       *[other] { $number } persone sono entrate nel gruppo.
    }
users-done-leave-one = { $name } ha lasciato il gruppo.
users-done-leave =
    { $count ->
        [one] 1 persona ha lasciato il gruppo.
       *[other] { $number } persone hanno lasciato il gruppo.
    }
users-done-end-one = L’ultimo giorno di { $name } è stato modificato.
users-done-end =
    { $count ->
        [one] L’ultimo giorno di 1 persona è stato modificato.
       *[other] L’ultimo giorno di { $number } persone è stato modificato.
    }
users-was-so = Era già tutto così.
users-back = È tutto come prima.
users-none-chosen = Nessuna persona selezionata: non è stato fatto nulla.
users-none-to-suspend = Qui non c’è nessuno che Lei possa sospendere.
users-none-to-resume = Qui nessuno è sospeso.
users-gone = Qui non c’è più nessuno.
users-not-allowed = { $name }: Lei non ha il diritto di farlo.
users-not-last = { $name }: l’organizzazione resterebbe senza amministratori.
users-not-many = { $name }: i gruppi sarebbero troppi.
users-not-gone = { $name }: non esiste più.
users-not-possible = { $name }: non è possibile.
users-not-known = { $name }: non si sa ancora se sia stato fatto.
users-not-now = { $name }: non ha funzionato. Riprovi.
users-not-more = E altri { $number }.
users-not-back =
    { $count ->
        [one] Non è stato possibile ripristinare 1 persona.
       *[other] Non è stato possibile ripristinare { $count } persone.
    }

# The user detail page.
user-edit = Modifica i dati
user-suspended = Account sospeso dal giorno { $day }.
user-ended = L’account è scaduto il giorno { $day }.
user-temporary-password = La password è provvisoria: al prossimo accesso ne sarà scelta una nuova.
user-has-to-sign = Al prossimo accesso vanno firmate le regole d’uso.
user-needs-factor = La persona dovrà aggiungere un secondo fattore al prossimo accesso.
user-passkeys = { $count } passkey
user-reset-factors = Rimuovi tutti i secondi fattori
user-ask-reset-factors = Rimuovere tutti i secondi fattori di { $name }?
user-means-reset-factors = Le sue sessioni vengono chiuse, e la password basterà poi per entrare o aggiungere un nuovo fattore. Si accerti che la richiesta venga proprio da questa persona: la richiami.
user-done-reset-factors = I secondi fattori sono stati rimossi.
user-incomplete = Mancano alcuni dati, che saranno chiesti al prossimo accesso.
user-folded = { $count } voci
user-groups = Gruppi
user-groups-none = In nessun gruppo.
user-group-from = inizio: { $day }
user-group-until = scadenza: { $day }
user-leave = Rimuovi da { $group }
user-roles = Ruoli
user-role-reader = Lettura
user-role-reader-gives = vede tutto e non modifica nulla
user-role-auditor = Audit
user-role-auditor-gives = vede tutto, anche la cronologia
user-role-user-administrator = Amministrazione delle persone
user-role-user-administrator-gives = gestisce persone e gruppi
user-role-applications = Amministrazione delle applicazioni
user-role-applications-gives = gestisce le applicazioni
user-role-administrator = Amministrazione
user-role-administrator-gives = può fare tutto
user-role-managing = Responsabile di un gruppo
user-role-manager-gives = gestisce il gruppo e i suoi sottogruppi
user-role-manager = Responsabile di { $group }
user-role-by = dal gruppo { $group }
user-revoke-role = Revoca: { $role }
user-signing-in = Accesso
user-password-forbidden = nessuna: accesso tramite un altro servizio
user-password-none = non ancora impostata
user-email-link = Invia per e-mail un link per sceglierne una nuova
user-show-link = Mostra un link da consegnare
user-certificate-ended = scaduto
user-unlink = Scollega { $what }
user-sessions =
    { $count ->
        [0] Nessuna sessione aperta
        [one] Una sessione aperta
       *[other] { $count } sessioni aperte
    }
user-last-login = ultimo accesso: { $day }
user-applications = Applicazioni
user-access-since = consentita il giorno { $day }
user-application-own = la gestisce
user-revoke-access = Revoca l’accesso a { $application }
user-attributes = Attributi
user-labels = Etichette
user-remove-note = Rimuovi { $name }
user-account = Account
user-ends = Ultimo giorno: { $day }
user-aup-signed = Regole d’uso firmate il giorno { $day }
user-aup-former = una versione precedente
user-aup-unsigned = Regole d’uso non firmate
user-ask-again = Chiedi di firmare di nuovo
user-sign-for = Segna come firmate
user-delete = Elimina l’account
user-erase = Cancella tutti i dati
user-more = Aggiungi
user-more-hint = Ruoli, certificati, chiavi, altre identità, attributi, etichette
user-give-role = Assegna un ruolo
user-add-certificate = Aggiungi un certificato
user-add-key = Aggiungi una chiave SSH
user-add-login = Collega un’altra identità
user-set-attribute = Imposta un attributo
user-set-label = Imposta un’etichetta
user-history = Cronologia di questo account

# Forms and confirmation prompts on the user detail page.
user-add = Aggiungi
user-give = Assegna
user-revoke = Revoca
user-unlink-it = Scollega
user-ask-end-access = Chiudere tutte le sessioni di { $name }?
user-ask-revoke = Revocare l’accesso di questa applicazione all’account di { $name }?
user-ask-certificate = Un certificato di { $name }
user-ask-key = Una chiave SSH di { $name }
user-ask-login = Un’altra identità di { $name }
user-ask-unlink = Scollegare questo elemento dall’account di { $name }?
user-ask-role = Quale ruolo assegnare a { $name }?
user-ask-revoke-role = Revocare questo ruolo a { $name }?
user-ask-sign-again = Chiedere a { $name } di firmare di nuovo le regole d’uso?
user-ask-sign-for = { $name } ha firmato altrove le regole d’uso?
user-ask-attribute = Un attributo di { $name }
user-ask-label = Un’etichetta di { $name }
user-ask-delete = Eliminare l’account di { $name }?
user-ask-erase = Cancellare tutti i dati di { $name }?
user-means-end-access = Anche le applicazioni perdono l’accesso. La password resta.
user-means-revoke = Chiederà l’accesso al prossimo utilizzo.
user-means-unlink = Non sarà più possibile accedere in questo modo.
user-means-revoke-role = Tutte le sue sessioni saranno chiuse.
user-means-sign-again = Fino ad allora l’account non ottiene nulla di nuovo.
user-means-attribute = Le applicazioni possono vederlo.
user-means-delete = È definitivo. La cronologia continuerà a citare l’account.
user-means-erase = È definitivo. Nomi, indirizzi e ogni altro dato conservato qui spariscono, anche dalla cronologia e dalle e-mail in attesa. Il nome utente non sarà dato a nessun altro.
user-loses-groups =
    { $count ->
        [one] 1 gruppo perde un membro.
       *[other] { $count } gruppi perdono un membro.
    }
user-loses-identities =
    { $count ->
        [one] 1 certificato, chiave o identità sparisce.
       *[other] { $count } certificati, chiavi e identità spariscono.
    }
user-loses-own =
    { $count ->
        [one] 1 applicazione perde un responsabile.
       *[other] { $count } applicazioni perdono un responsabile.
    }
user-certificate = Certificato
user-certificate-hint = Il suo testo, che inizia con -----BEGIN CERTIFICATE-----
user-names-hint = Senza il testo bastano i suoi due nomi.
user-key = Chiave pubblica
user-key-hint = Una riga, come in id_ed25519.pub
user-login-kind = Che tipo di identità è?
user-login-issuer = Emittente
user-login-issuer-hint = L’indirizzo del provider, o il suo entity ID.
user-login-subject = Soggetto
user-login-subject-hint = Il nome che il provider dà a questa persona.
user-role = Ruolo
user-role-group = Gruppo, per un responsabile
user-role-until = Ultimo giorno
user-role-until-hint = Nel formato 2027-01-31. Lasci vuoto se il ruolo non ha scadenza.
user-signed-on = Data della firma
user-signed-on-hint = Nel formato 2027-01-31. Lasci vuoto per oggi.
user-note-name = Nome
user-note-value = Valore
user-label-hint = Per esempio site, o con un prefisso: example.org/site

# Results of actions on a user.
user-done-profile = I dati sono stati salvati.
user-done-added = Ora è collegato all’account.
user-done-unlinked = È stato scollegato.
user-done-role = Il ruolo è stato assegnato.
user-done-role-revoked = Il ruolo è stato revocato.
user-done-end-access = Tutte le sessioni e tutti i token sono terminati.
user-done-ask-again = Le regole d’uso vanno firmate di nuovo.
user-done-sign-for = La firma è stata annotata.
user-done-note = Salvato.
user-done-emailed = Un link per una nuova password è stato inviato a { $address }.
user-done-delete = L’account di { $name } è stato eliminato.
user-done-erase = I dati di { $name } sono stati cancellati. Le ultime tracce spariranno entro pochi minuti.
user-not-taken = È già di un altro account.
user-not-erased = Apparteneva a qualcuno i cui dati sono stati cancellati. Un gestore può renderlo di nuovo utilizzabile.
user-not-last = L’organizzazione resterebbe senza amministratori. Ne nomini prima un altro.
user-not-held = Questo ruolo non ha scadenza. Lo revochi prima di assegnarlo per un periodo.
user-not-yet = Non è ancora possibile: i server dell’organizzazione sono in aggiornamento.
user-not-active = L’account è sospeso o scaduto, quindi nessun link funzionerebbe.
user-not-emailed = Non è possibile inviare e-mail. Mostri invece un link e lo consegni.
user-not-ruled = Non ci sono regole d’uso.
user-not-possible = Questo valore non va bene qui. Lo controlli.
user-name-taken = Questo nome utente è già in uso.
user-email-taken = Qualcuno ha già questo indirizzo.

user-link-copy = Copia il link
user-link-title = Un link per { $name }
user-link-text = Chi lo apre sceglie la password di questo account. Vale una sola volta, fino a: { $until }. Viene mostrato solo ora.
user-link-done = Fatto

# The profile form.
user-details = Altri dati
user-shown-name = Nome visualizzato
user-language = Lingua
user-external-id = ID esterno
user-program = È l’account di un programma

# The form for creating a user.
user-new-submit = Crea l’account
user-new-user-name-hint = Lasci vuoto per ricavarlo dall’indirizzo.
user-new-need-user-name = Dall’indirizzo non si ricava un nome utente. Ne scelga uno.
user-new-link = Come consegnare il link per la prima password?
user-new-email = Per e-mail
user-new-show = Lo consegna Lei
user-new-show-hint = compare al prossimo passo e vale un’ora
user-new-created = L’account è stato creato.
user-new-emailed = L’account è stato creato. Il link per la password è stato inviato a { $address }.
user-new-not-emailed = L’account è stato creato, ma non è stato possibile inviare l’e-mail. Mostri invece un link e lo consegni.
