# Realm settings: appearance, registration, account lifecycle, AUP and email templates.
settings-title = Impostazioni
settings-operator = Deciso dal Suo gestore
settings-card-organisation = Organizzazione
settings-card-email = E-mail
settings-preview = Anteprima
settings-saved = Salvato: { $title }.

settings-name = Aspetto
settings-name-now = Nome, logo e colore di “{ $name }” nelle pagine e nelle e-mail.
settings-display-name = Nome dell’organizzazione
settings-display-name-hint = Questo nome compare in ogni pagina e nelle e-mail.
settings-accent = Colore principale
settings-accent-hint = Per pulsanti e link, ad esempio #1f4e86. Viene scurito o schiarito perché il testo resti leggibile.
settings-invalid-colour = Inserisca un colore esadecimale, ad esempio #1f4e86.
settings-logo = Logo
settings-logo-file = Immagine
settings-logo-hint = Un file PNG di al massimo 64 KiB, preferibilmente quadrato.
settings-logo-save = Carica il logo
settings-logo-remove = Rimuovi il logo
settings-logo-none = Scelga prima un’immagine.
settings-logo-large = Questa immagine è troppo pesante: il massimo è 64 KiB.
settings-logo-side = Questa immagine è troppo larga o troppo alta: il massimo è 2048 pixel.
settings-logo-invalid-png = Questa non è un’immagine PNG. Quasi tutti i programmi sanno salvarne una.
settings-logo-truncated = Il file è incompleto. Scarichi o esporti di nuovo l’immagine.
settings-logo-saved = Ora il Suo logo compare in ogni pagina.
settings-logo-removed = Il logo è stato rimosso.

settings-help = Aiuto e privacy
settings-help-now = A chi cerca aiuto viene indicato { $to }.
settings-help-none = Le pagine non dicono ancora dove trovare aiuto.
settings-support-email = E-mail di assistenza
settings-support-url = URL dell’assistenza
settings-support-url-hint = Le pagine contengono un link verso di essa. Senza, mostrano l’indirizzo e-mail.
settings-privacy-url = URL dell’informativa sulla privacy
settings-privacy-url-hint = Spiega che cosa si fa con i dati delle persone. Tutte le pagine contengono un link verso di essa.

settings-joining = Registrazione
settings-registration = Come si ottiene un account?
settings-registration-off = Su invito
settings-registration-off-hint = Nessuno può richiedere un account. È Lei a invitare o aggiungere le persone.
settings-registration-approval = Con approvazione
settings-registration-approval-hint = Chiunque può richiedere un account, e qualcuno decide.
settings-registration-open = Registrazione libera
settings-registration-open-hint = Chi conferma un indirizzo e-mail ottiene un account.
settings-requests-email = Chi va avvisato delle nuove richieste?
settings-requests-email-hint = Un indirizzo e-mail. Senza, vengono avvisati gli amministratori.
settings-registration-groups = Gruppi proposti alla registrazione
settings-registration-groups-hint = Anche i responsabili di questi gruppi possono approvare le richieste.
settings-default-groups = Gruppi predefiniti dei nuovi utenti
settings-too-many-groups = Sono selezionati troppi gruppi. Ne rimuova alcuni.
settings-no-groups = A uno di questi nomi non corrisponde alcun gruppo.

settings-fields = Campi del profilo
settings-fields-now = Oltre al nome e all’indirizzo e-mail si chiedono: { $fields }.
settings-fields-none = Si chiedono il nome e l’indirizzo e-mail.
settings-need-hidden = Nascosto
settings-need-optional = Facoltativo
settings-need-mandatory = Obbligatorio
settings-nickname = Soprannome
settings-notes = Motivo della richiesta (solo per le nuove persone)
settings-certificate = Certificato (solo per le nuove persone)
settings-attribute = Un altro campo
settings-attribute-hint = Un nome a Sua scelta, per esempio orcid. Le persone potranno allora compilarlo.
settings-invalid-attribute = Esiste già un campo con questo nome, oppure il nome non è possibile.

settings-own = Campi modificabili dall’utente
settings-own-now = Nel proprio profilo ciascuno modifica: { $fields }.
settings-own-none = Nessuno modifica il proprio profilo.
settings-own-name = Nome
settings-own-picture = Foto
settings-own-language = Lingua
settings-own-gender = Genere

settings-emails = Modelli di e-mail
settings-language = Notifiche e lingua
settings-language-now = Lingua delle e-mail: { $language }, salvo per chi ne ha scelta un’altra.
settings-language-none = Le notifiche sulle modifiche agli account sono disattivate finché non sceglie una lingua predefinita.
settings-email-language = Lingua predefinita delle e-mail
settings-email-language-hint = Chi ha scelto una lingua nel proprio profilo riceve le e-mail in quella.
settings-hold-emails = Trattieni promemoria e avvisi
settings-hold-emails-hint = I link per la password, le conferme e gli inviti vengono comunque inviati. Gli avvisi di sicurezza in attesa da più di un giorno vengono scartati. Le sospensioni e le rimozioni dovute avvengono senza email.
settings-emails-held = Promemoria e avvisi sono trattenuti.
settings-no-language = Nessuna (notifiche disattivate)
settings-emails-change = Cambia la lingua
settings-emails-texts = Oggetto e testo di ogni e-mail, in ogni lingua.
settings-emails-own = Personalizzato
settings-email-text = Oggetto e testo
settings-email-text-hint = La prima riga è l’oggetto. Seguono una riga vuota e poi il testo.
settings-email-error = Riga { $line }: { $what }
settings-email-values = Variabili
settings-email-preview-of = Testo con valori di esempio
settings-email-reset = Torna al testo abituale
settings-email-reset-question = Tornare al testo abituale?
settings-email-reset-text = Il Suo testo per questa e-mail in questa lingua sarà eliminato. L’operazione non può essere annullata.
settings-email-no-link = Il testo non contiene { $variable }. Senza questo link i destinatari potrebbero non riuscire a proseguire.
settings-email-saved = Da ora questa e-mail ha il Suo testo.
settings-email-is-usual = Questa e-mail ha di nuovo il testo abituale.
settings-email-languages = Lingua di questo messaggio
settings-mfa = Autenticazione a più fattori

settings-factor-for = Richiedi la MFA per
settings-factor-no-users = Nessuno
settings-factor-no-users-hint = Ognuno decide se aggiungerne uno.
settings-factor-administrators = Gli amministratori
settings-factor-administrators-hint = Serve a chi amministra l’organizzazione, le sue persone o le sue applicazioni.
settings-factor-roles = Chiunque abbia un ruolo
settings-factor-roles-hint = Serve a chiunque abbia un ruolo, anche a chi legge o gestisce un gruppo.
settings-factor-all-users = Tutti
settings-factor-all-users-hint = Serve a tutti dal prossimo accesso. I job in corso proseguono.
settings-factor-groups = Richiedi la MFA anche in questi gruppi
settings-factor-groups-now = Serve ai membri di alcuni gruppi.
settings-trusted-days = Giorni di attendibilità di un dispositivo
settings-trusted-days-hint = Su un dispositivo attendibile il secondo fattore non è richiesto per un massimo di 30 giorni. Lasci vuoto per chiederlo sempre. Ridurre il numero rimuove tutti i dispositivi attendibili.
settings-factor-shuts-out = Nessun amministratore ha ancora un secondo fattore. Ne aggiunga prima uno nella pagina del Suo account.
settings-leaving = Ciclo di vita degli account
settings-leaving-none = Gli account restano finché qualcuno non li chiude.
settings-membership-now =
    { $days ->
        [one] I nuovi account scadono dopo 1 giorno.
       *[other] I nuovi account scadono dopo { $days } giorni.
    }
settings-unused-now =
    { $days ->
        [one] Chi non accede da 1 giorno riceve un avviso, poi il suo account viene sospeso.
       *[other] Chi non accede da { $days } giorni riceve un avviso, poi il suo account viene sospeso.
    }
settings-removal-now =
    { $days ->
        [one] Gli account scaduti vengono eliminati dopo 1 giorno.
       *[other] Gli account scaduti vengono eliminati dopo { $days } giorni.
    }
settings-membership-days = Dopo quanti giorni scade un nuovo account?
settings-never = Lasci vuoto per mai.
settings-grace-days = Per quanti giorni si può lavorare ancora dopo la scadenza?
settings-grace-days-hint = Un’e-mail avvisa gli interessati, se le notifiche sono attive. Lasci vuoto per sospendere l’account il giorno stesso.
settings-unused-days = Dopo quanti giorni senza uso viene sospeso un account?
settings-unused-days-hint = Almeno 30. Prima arriva un avviso, se le notifiche sono attive. Lasci vuoto per mai.
settings-unused-client-days = Dopo quanti giorni senza uso viene sospesa un’applicazione?
settings-removal-days = Dopo quanti giorni viene eliminato un account scaduto?
settings-removal-days-hint = Un’e-mail lo annuncia, se le notifiche sono attive. Lasci vuoto per mai.
settings-invalid-days = Scriva un numero intero di giorni possibile qui, oppure nulla.
settings-invalid-email = Scriva un indirizzo e-mail.
settings-invalid-url = Scriva l’indirizzo di una pagina: inizia con https://

settings-aup = Condizioni d’uso
settings-aup-none = Nessuno deve firmare nulla.
settings-aup-due = Tutti firmano entro il giorno { $day }.
settings-aup-look = Come le vedono le persone
settings-aup-history = Modifiche precedenti
settings-aup-text = Testo delle condizioni
settings-aup-text-hint = Markdown: # titolo, **grassetto**, - voce di elenco, [testo](https://example.org). HTML e immagini non vengono interpretati. Il limite è di 48 KiB.
settings-aup-no-preview = Inserisca un testo e scelga Anteprima
settings-aup-truncated = L’anteprima termina qui. Gli utenti vedono il testo completo.
settings-aup-conflict = Nel frattempo il testo è stato modificato. Salvi di nuovo per sostituire quella versione.
settings-aup-url = URL delle condizioni
settings-aup-url-hint = L’indirizzo di una pagina, al posto del testo o insieme a esso.
settings-aup-days = Per quanti giorni vale una firma?
settings-aup-days-hint = Lasci vuoto se vale finché le condizioni restano le stesse.
settings-aup-renewal = Quando si firma?
settings-aup-usual = Entro due settimane, se il testo o l’indirizzo è cambiato
settings-aup-stay = Non di nuovo: è solo una correzione
settings-aup-by = Entro un giorno che sceglie Lei
settings-aup-immediately = Subito: nessuno prosegue senza firma
settings-aup-last-day = Ultimo giorno per firmare
settings-aup-last-day-hint = Usato solo se sopra sceglie una data.
settings-aup-invalid-day = Scelga l’ultimo giorno per firmare.
settings-aup-nothing = Scriva le condizioni, o l’indirizzo a cui si trovano.
settings-aup-invisible = Questo testo contiene caratteri invisibili.
settings-aup-long = Questo testo supera i 48 KiB.
settings-aup-past = Questo giorno è passato.
settings-aup-early = Sarà possibile quando il Suo gestore avrà completato un aggiornamento.
settings-aup-question = Chiedere a tutti di firmare le condizioni?
settings-aup-asks =
    { $count ->
        [one] { $users } utente deve firmare entro il giorno { $day }. Fino ad allora non cambia nulla.
       *[other] { $users } utenti devono firmare entro il giorno { $day }. Fino ad allora non cambia nulla.
    }
settings-aup-stops =
    { $count ->
        [one] { $users } utente è bloccato fino alla firma.
       *[other] { $users } utenti sono bloccati fino alla firma.
    }
settings-aup-shorter-question = Chiedere di nuovo le firme più vecchie?
settings-aup-shorter = Da ora le firme valgono { $days } giorni. Chi ha firmato da più tempo dovrà firmare di nuovo entro il giorno { $day }.
settings-aup-shorter-submit = Chiedi di nuovo le firme più vecchie
settings-aup-preview = Ecco che cosa leggeranno:
settings-aup-submit = Chiedi a tutti di firmare
settings-aup-saved = Le condizioni d’uso sono state salvate.
settings-aup-remove = Rimuovi le condizioni
settings-aup-remove-question = Rimuovere le condizioni d’uso?
settings-aup-remove-text = Senza condizioni d’uso nessuno deve firmare. Se ne pubblica in seguito, tutti gli utenti dovranno firmarle.
settings-aup-removed = Non ci sono più condizioni d’uso.

settings-signing-in = Autenticazione
settings-sessions = Sessioni
settings-password-now = Le password hanno almeno { $length } caratteri.
settings-session-now = Senza attività la sessione si chiude dopo { $duration }.
settings-session-lifetime-now = Le sessioni scadono al più tardi dopo { $duration }.
settings-session-idle = Timeout di inattività
settings-session-idle-hint = Ad esempio 30m o 2 ore.
settings-session-lifetime = Durata massima della sessione
settings-session-lifetime-hint = Al massimo 30 giorni. Vale per le nuove sessioni.
settings-invalid-duration = Inserisca un numero con l’unità, da 5 minuti a 30 giorni. Il timeout non può superare la durata massima.
settings-clients = Registrazione dei client
settings-clients-no-users = Solo gli amministratori aggiungono applicazioni.
settings-clients-users = I membri possono aggiungere applicazioni proprie.
settings-clients-anyone = I programmi possono registrarsi da soli.
settings-address = URL dell’issuer
settings-password-length = Lunghezza minima
settings-password-length-hint = Da 8 a 64 caratteri. Le password esistenti restano valide.
settings-invalid-length = Inserisca un numero da 8 a 64.
settings-password-pattern = Schema della password
settings-password-pattern-hint = Un’espressione regolare per l’intera password. Ad esempio, .*[0-9].* richiede una cifra.
settings-invalid-pattern = Inserisca un’espressione regolare valida di al massimo 512 byte, senza lookahead.

# Email template names.
settings-emails-security = Accesso e sicurezza
settings-emails-accounts = Account
settings-emails-registration = Registrazione e inviti
settings-emails-groups = Appartenenza ai gruppi
settings-emails-operations = Applicazioni e gestione
settings-template-test = Email di prova
settings-template-forgotten-password = Nuova password
settings-template-external-sign-in = L’account non ha una password qui
settings-template-password-changed = La password è stata cambiata
settings-template-factor-confirm = Conferma dell’aggiunta di un secondo fattore
settings-template-factors-changed = I secondi fattori sono cambiati
settings-template-new-browser = Accesso da un nuovo browser
settings-template-address-confirm = Confermare un nuovo indirizzo
settings-template-address-changed = L’indirizzo è stato cambiato
settings-template-account-created = C’è un account per Lei
settings-template-account-suspended = Un account è stato sospeso
settings-template-account-restored = Un account è stato riattivato
settings-template-account-kind = Un account è diventato quello di un programma, o di una persona
settings-template-client-status = Un’applicazione è stata sospesa o riattivata
settings-template-registration-confirm = Confermare l’indirizzo per un account
settings-template-registration-known = Esiste già un account con questo indirizzo
settings-template-registration-approved = Una richiesta di account è stata approvata
settings-template-registration-rejected = Una richiesta di account è stata rifiutata
settings-template-registration-similar = Questo account è già Suo?
settings-template-requests-waiting = Alcune richieste attendono una decisione
settings-template-group-approved = Ingresso in un gruppo
settings-template-group-rejected = Una richiesta di entrare in un gruppo è stata rifiutata
settings-template-group-requests-old = Richieste di entrare in gruppi sono in attesa da giorni
settings-template-membership-ends = L’appartenenza a un gruppo scade presto
settings-template-memberships-end = L’appartenenza di alcuni membri a un gruppo scade presto
settings-template-invitation = Invito
settings-template-invitation-claimed = Qualcuno vuole usare un invito inviato a un altro indirizzo
settings-template-invitation-allowed = Un invito inviato a un altro indirizzo può essere usato
settings-template-aup-to-sign = Firmi le condizioni d’uso
settings-template-aup-signature-ends = Una firma sotto le condizioni d’uso scade
settings-template-account-ends = Un account scade presto
settings-template-account-in-grace = Un account è scaduto e funziona ancora per qualche giorno
settings-template-account-unused = Un account non viene usato da molto tempo
settings-template-account-ended = Un account è scaduto
settings-template-account-removed = Un account è stato eliminato
settings-template-deletion-requested = Eliminazione dell’account richiesta
settings-template-deletion-approved = Account eliminato su richiesta
settings-template-deletion-rejected = Richiesta di eliminazione respinta
settings-template-client-unused = Un’applicazione non viene usata da molto tempo
settings-template-client-ended = Un’applicazione è scaduta
settings-template-ends-waiting = Molti account o applicazioni stanno per scadere
settings-passwords = Password
settings-passwords-administrators-now = Solo gli amministratori accedono con una password conservata qui.
settings-passwords-administrators = Password solo per gli amministratori
settings-passwords-administrators-hint = Gli altri accedono tramite un provider, una directory, una passkey o un certificato.
settings-passwords-hidden = Nascondi il modulo della password
settings-passwords-hidden-hint = La pagina di accesso ha un piccolo link sotto i pulsanti dei provider.
settings-passwords-reset = Reimpostazione della password via e-mail
settings-passwords-reset-hint = Richiede un server SMTP.
settings-reset-on = Sì
settings-reset-off = No
settings-reset-with-language = Solo con una lingua predefinita delle e-mail
settings-template-subscription-off = Webhook disattivato
settings-federation = Metadati di federazione
settings-federation-none = Non è pubblicato alcun contatto tecnico. Le federazioni ne richiedono uno.
settings-federation-now = Il contatto tecnico è { $email }.
settings-operator-name = Gestore
settings-operator-name-hint = Il nome ufficiale dell’organizzazione che gestisce questo servizio.
settings-operator-url = Sito web del gestore
settings-service-description = Descrizione del servizio
settings-service-description-hint = Una frase in inglese. Gli utenti possono vederla quando accedono presso il proprio istituto.
settings-information-url = Pagina sul servizio
settings-technical-contact = Contatto tecnico
settings-contact-hint = Tutti i contatti sono pubblici. Usa indirizzi condivisi, non personali.
settings-security-contact = Contatto per la sicurezza
settings-administrative-contact = Contatto amministrativo
settings-idp-categories = Categorie di entità come provider di identità
settings-idp-categories-hint = Separate da spazi: sirtfi, sirtfi2, research-and-scholarship, code-of-conduct oppure URI.
settings-user-view = Minuti per la visualizzazione come utente
settings-user-view-hint = Gli amministratori possono vedere le pagine personali di un utente, in sola lettura, per al massimo 60 minuti. 0 disattiva questa funzione.
settings-template-account-viewed = Account visualizzato da un amministratore
settings-template-certificate-changed = Certificato collegato o scollegato
settings-template-certificate-requested = Collegamento di certificato richiesto
settings-template-certificate-decided = Richiesta di certificato decisa
settings-certificate-emails = Informa gli utenti via email sui loro certificati
settings-certificate-emails-hint = Gli utenti ricevono un’email quando un certificato viene collegato al loro account o scollegato.
