# The user list and bulk actions.
users-title = Utenti
users-lead = Tutti gli account di questa organizzazione.
users-new = Aggiungi utente
users-import = Importa
users-invite = Invita utenti
users-cancel = Annulla
users-search = Nome, e-mail o certificato
users-search-names = Nome o nome utente
users-filter = Categorie di utenti
users-only-expired = Scaduti
users-only-all = Tutte
users-only-suspended = Sospese
users-only-role = Ruoli amministrativi
users-only-ending = In scadenza
# Parts of the result summary, joined by commas: "12 people, suspended, with “vogt”".
users-count =
    { $count ->
        [0] Nessun utente
        [one] 1 utente
       *[other] { $number } utenti
    }
users-count-many = Più di { $number } utenti
users-count-suspended = account sospeso
users-count-role = con un ruolo amministrativo
users-count-expired = account scaduto
users-count-ending = account in scadenza entro due settimane
users-count-search = con “{ $search }”
users-count-group = in { $group }
users-order = Ordine
users-group-too-large = Questo gruppo è troppo grande per un filtro. La sua pagina ne elenca i membri.
users-group-filter = Filtra per gruppo
users-by-name = Per cognome
users-by-expiry = Per data di scadenza
users-empty = Nessun utente corrispondente
users-empty-category = Qui compaiono gli utenti della categoria e del gruppo selezionati.
users-empty-hint = Provi un testo più breve o un’altra categoria.
users-method = Accede con
users-last-sign-in = Ultimo accesso
users-never = Mai
users-status = Stato
users-status-active = Attivo
users-status-suspended = Sospeso
users-status-expired = Scaduto
users-status-expiring = Scade tra { $duration }
users-status-grace = Periodo di tolleranza
users-status-unconfirmed = Non confermato
users-status-delayed = Bloccato per ora
users-status-aup = Condizioni da accettare
users-status-action = Azione richiesta
users-status-no-method = Non configurato
users-by-user-name = Per nome utente
users-by-newest = Prima i più recenti

users-pick = Seleziona { $name }
users-select = Seleziona
users-actions = Azioni
users-selected = Utenti selezionati
users-all = Applica a tutti i risultati: { $users }
users-suspend = Sospendi
users-resume = Riattiva
users-join = Aggiungi a un gruppo
users-leave = Rimuovi da un gruppo
users-end = Imposta scadenza

users-ask-suspend-one = Sospendere { $name }?
users-ask-suspend =
    { $count ->
        [one] Sospendere 1 utente?
       *[other] Sospendere { $number } utenti?
    }
users-ask-resume-one = Riattivare { $name }?
users-ask-resume =
    { $count ->
        [one] Riattivare 1 utente?
       *[other] Riattivare { $number } utenti?
    }
users-ask-join-one = A quale gruppo aggiungere { $name }?
users-ask-join =
    { $count ->
        [one] A quale gruppo aggiungere 1 utente?
       *[other] A quale gruppo aggiungere { $number } utenti?
    }
users-ask-leave-one = Rimuovere { $name } da un gruppo?
users-ask-leave =
    { $count ->
        [one] Rimuovere 1 utente da un gruppo?
       *[other] Rimuovere { $number } utenti da un gruppo?
    }
users-ask-end-one = Qual è l’ultimo giorno per { $name }?
users-ask-end =
    { $count ->
        [one] Qual è l’ultimo giorno per 1 utente?
       *[other] Qual è l’ultimo giorno per { $number } utenti?
    }
users-ask-these = Si tratta di: { $names }.
users-ask-all = Riguarda tutti i risultati dell’elenco: { $users }.
users-ask-changed = Dopo la domanda l’elenco è cambiato. Ora è così.
users-ask-left = Per gli altri non c’è stato ancora tempo.
users-ask-suspended-one = Non sarà possibile accedere fino alla riattivazione.
users-ask-suspended = Le sessioni saranno chiuse e non sarà possibile accedere fino alla riattivazione. Le applicazioni perderanno l’accesso.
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
users-last-day-hint = Lasci vuoto se l’account non scade.
users-unknown-group = Nessun gruppo ha questo nome. Scelga uno dei risultati.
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
        [one] 1 utente può accedere di nuovo.
       *[other] { $number } utenti possono accedere di nuovo.
    }
users-done-join-one = { $name } fa parte del gruppo.
users-done-join =
    { $count ->
        [one] 1 utente è entrato nel gruppo.
       *[other] { $number } utenti sono entrati nel gruppo.
    }
users-done-leave-one = { $name } ha lasciato il gruppo.
users-done-leave =
    { $count ->
        [one] 1 utente ha lasciato il gruppo.
       *[other] { $number } utenti hanno lasciato il gruppo.
    }
users-done-end-one = L’ultimo giorno di { $name } è stato modificato.
users-done-end =
    { $count ->
        [one] L’ultimo giorno di 1 utente è stato modificato.
       *[other] L’ultimo giorno di { $number } utenti è stato modificato.
    }
users-was-so = Era già tutto così.
users-back = È tutto come prima.
users-none-chosen = Nessun utente selezionato.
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
        [one] Non è stato possibile ripristinare 1 utente.
       *[other] Non è stato possibile ripristinare { $count } utenti.
    }

# The user detail page.
user-edit = Modifica profilo
user-facts = Dettagli
user-view-all = Mostra tutto
user-suspended = Sospeso dal giorno { $day }
user-ended = Scaduto in data { $day }
user-temporary-password = La password è provvisoria: al prossimo accesso ne sarà scelta una nuova.
user-has-to-sign = Le condizioni d’uso devono essere accettate. Fino ad allora non vengono emessi nuovi token.
user-needs-factor = La persona dovrà aggiungere un secondo fattore al prossimo accesso.
user-passkeys = { $count } passkey
user-reset-factors = Reimposta MFA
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
user-roles = Ruoli amministrativi
user-roles-none = Nessun ruolo amministrativo.
user-app-roles = Ruoli applicativi
user-app-roles-none = Nessuno. I ruoli si assegnano nella pagina di ogni applicazione.
user-role-reader = Lettura
user-role-reader-gives = Vede tutto tranne il registro di audit
user-role-auditor = Audit
user-role-auditor-gives = Vede tutto, incluso il registro di audit
user-role-user-administrator = Gestione utenti
user-role-user-administrator-gives = Gestisce utenti e gruppi
user-role-applications = Gestione applicazioni
user-role-applications-gives = Gestisce le applicazioni
user-role-administrator = Amministrazione
user-role-administrator-gives = Ha tutti i permessi
user-role-managing = Responsabile di un gruppo
user-role-manager-gives = Gestisce un gruppo e i suoi sottogruppi
user-role-manager = Responsabile di { $group }
user-role-by = dal gruppo { $group }
user-role-included = incluso in { $role }
user-revoke-role = Revoca: { $role }
user-signing-in = Metodi di accesso
user-password-forbidden = Non consentita dalla fonte di identità
user-password-none = Non impostata
user-password-set = Impostata
user-password-directory = Verificata dalla directory
user-email-link = Invia link password
user-show-link = Mostra link password
user-certificate-ended = scaduto
user-unlink = Scollega { $what }
user-sessions =
    { $count ->
        [one] 1 sessione attiva
       *[other] { $count } sessioni attive
    }
user-last-login = Ultimo accesso: { $day }
user-applications = Applicazioni
user-access-since = consentita il giorno { $day }
user-application-own = la gestisce
user-revoke-access = Revoca l’accesso a { $application }
user-emails = E-mail inviate
user-emails-none = Nessuna e-mail recente.
user-attributes = Attributi
user-attribute-self-entered = Inserito dall’utente, non confermato
user-labels = Etichette
user-remove-note = Rimuovi { $name }
user-account = Account
user-ends = Scadenza: { $day }
user-no-expiry = Nessuna scadenza
user-aup-signed = Accettate in data { $day }
user-aup-former = una versione precedente
user-aup-unsigned = Non accettate
user-ask-again = Chiedi di firmare di nuovo
user-sign-for = Segna come firmate
user-danger = Zona di pericolo
user-suspend = Sospendi account
user-suspend-hint = Blocca l’accesso e revoca tutti i token. Potrà riattivare l’account in seguito.
user-delete = Elimina l’account
user-delete-button = Elimina
user-delete-hint = Rimuove definitivamente l’account e le sue appartenenze.
user-erase = Cancella i dati personali
user-erase-button = Cancella
user-erase-hint = Elimina l’account e rimuove l’utente anche dal registro di audit. È definitivo.
user-more = Altro
user-give-role = Assegna un ruolo
user-add-certificate = Aggiungi un certificato
user-add-key = Aggiungi una chiave SSH
user-add-login = Collega un account esterno
user-set-attribute = Imposta un attributo
user-set-label = Imposta un’etichetta
user-history = Vedi registro di audit

# Forms and confirmation prompts on the user detail page.
user-add = Aggiungi
user-give = Assegna
user-revoke = Revoca
user-unlink-it = Scollega
user-ask-end-access = Chiudere tutte le sessioni di { $name }?
user-ask-revoke = Revocare l’accesso di questa applicazione all’account di { $name }?
user-ask-remove-device = Rimuovere un dispositivo attendibile di { $name }?
user-ask-certificate = Un certificato di { $name }
user-ask-key = Una chiave SSH di { $name }
user-ask-login = Un’altra identità di { $name }
user-ask-unlink = Scollegare questo elemento dall’account di { $name }?
user-ask-role = Quale ruolo assegnare a { $name }?
user-ask-revoke-role = Revocare questo ruolo a { $name }?
user-ask-sign-again = Chiedere a { $name } di firmare di nuovo le condizioni d’uso?
user-ask-sign-for = { $name } ha firmato altrove le condizioni d’uso?
user-ask-attribute = Un attributo di { $name }
user-ask-label = Un’etichetta di { $name }
user-ask-delete = Eliminare l’account di { $name }?
user-ask-erase = Cancellare tutti i dati di { $name }?
user-means-end-access = Anche le applicazioni perdono l’accesso. La password resta.
user-means-revoke = Chiederà l’accesso al prossimo utilizzo.
user-trusted-until = Dispositivo attendibile fino al { $day }
user-remove-device = Rimuovi { $device } dai dispositivi attendibili
user-means-remove-device = Il prossimo accesso da questo dispositivo richiederà il secondo fattore. Le sessioni che vi hanno saltato il secondo fattore vengono chiuse. Se il dispositivo è stato perso, disconnetta anche la persona ovunque.
user-means-unlink = Non sarà più possibile accedere in questo modo.
user-means-revoke-manager = I permessi di questo ruolo cessano subito. Le sessioni vengono chiuse solo se il ruolo è temporaneo.
user-means-revoke-role = Tutte le sue sessioni saranno chiuse.
user-means-sign-again = Fino ad allora l’account non ottiene nulla di nuovo.
user-means-attribute = Le applicazioni possono vederlo.
user-means-delete = È definitivo. Il registro di audit continuerà a citare l’account.
user-means-erase = È definitivo. Nomi, indirizzi e ogni altro dato conservato qui spariscono, anche dal registro di audit e dalle e-mail in attesa. Il nome utente non sarà dato a nessun altro.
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
user-login-kind = Protocollo
user-login-issuer = Emittente
user-login-issuer-hint = L’indirizzo del provider, o il suo entity ID.
user-login-subject = Soggetto
user-login-subject-hint = Il nome che il provider dà a questa persona.
user-role = Ruolo
user-role-group = Gruppo, per un responsabile
user-role-not-for-group = Questo ruolo vale per l’intera organizzazione. Rimuova il gruppo o scelga il ruolo di responsabile del gruppo.
user-role-until = Ultimo giorno
user-role-until-hint = Lasci vuoto per un ruolo permanente.
user-signed-on = Data della firma
user-signed-on-hint = Lasci vuoto per oggi.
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
user-done-ask-again = Le condizioni d’uso vanno firmate di nuovo.
user-done-sign-for = La firma è stata annotata.
user-done-note = Salvato.
user-done-emailed = Un link per una nuova password è stato inviato a { $address }.
user-done-delete = L’account di { $name } è stato eliminato.
user-done-erase = I dati di { $name } sono stati cancellati. Le ultime tracce spariranno entro pochi minuti.
user-not-taken = È già di un altro account.
user-not-taken-saml = Questo identificativo è già di un altro account, forse scritto in modo diverso, ad esempio con altre maiuscole.
user-not-erased = Apparteneva a qualcuno i cui dati sono stati cancellati. Un gestore può renderlo di nuovo utilizzabile.
user-not-last = L’organizzazione resterebbe senza amministratori. Ne nomini prima un altro.
user-not-held = Questo ruolo non ha scadenza. Lo revochi prima di assegnarlo per un periodo.
user-not-yet = Non è ancora possibile: i server dell’organizzazione sono in aggiornamento.
user-not-active = L’account è sospeso o scaduto, quindi nessun link funzionerebbe.
user-not-emailed = Non è possibile inviare e-mail. Mostri invece un link e lo consegni.
user-not-ruled = Non ci sono condizioni d’uso.
user-not-possible = Questo valore non va bene qui. Lo controlli.
user-name-taken = Questo nome utente è già in uso.
user-email-taken = Qualcuno ha già questo indirizzo.

user-link-title = Un link per { $name }
user-link-label = Link per la password
user-link-text = Chi lo apre sceglie la password di questo account. Vale una sola volta, fino a: { $until }. Viene mostrato solo ora.
user-link-done = Fatto

# The profile form.
user-details = Altri dati
user-shown-name = Nome visualizzato
user-language = Lingua
user-external-id = ID esterno
user-program = Account di servizio

# The form for creating a user.
user-new-submit = Crea utente
user-new-lead = L’utente sceglie la propria password tramite un link.
user-new-user-name-hint = Lasci vuoto per ricavarlo dall’indirizzo.
user-new-need-user-name = Dall’indirizzo non si ricava un nome utente. Ne scelga uno.
user-new-link = Link per la password
user-new-email = Per e-mail
user-new-show = Lo consegna Lei
user-new-show-hint = compare al prossimo passo e vale un’ora
user-new-created = L’account è stato creato.
user-new-emailed = L’account è stato creato. Il link per la password è stato inviato a { $address }.
user-new-not-emailed = L’account è stato creato, ma non è stato possibile inviare l’e-mail. Mostri invece un link e lo consegni.
