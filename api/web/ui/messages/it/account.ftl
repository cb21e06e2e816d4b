# The user's account page.
account-title = Il Suo account
account-user-name = Nome utente
account-name = Nome
account-email = E-mail
account-email-change = Cambia indirizzo e-mail
account-email-text = Riceverà un link al nuovo indirizzo. Finché non lo apre, vale { $address }.
account-email-first = Riceverà un link a questo indirizzo, che varrà appena lo apre.
account-email-new = Nuovo indirizzo e-mail
account-email-submit = Invia il link
account-email-sent = Un link è stato inviato a { $address }. Lo apra entro 24 ore.
account-email-same = Questo è già il Suo indirizzo.
account-email-too-many = Sono stati inviati troppi link. Riprovi tra un’ora.
account-email-confirm-title = Usare questo indirizzo e-mail?
account-email-confirm = Le e-mail sul Suo account arriveranno a { $address }.
account-email-old = { $address } riceverà un’ultima e-mail, che avvisa del nuovo indirizzo.
account-email-confirm-submit = Usa questo indirizzo
account-email-done = Il Suo indirizzo e-mail è ora { $address }.
account-email-other = Il link riguarda un altro account. Sta usando l’account { $user }: esca e apra di nuovo il link.
account-email-taken = Un altro account usa già questo indirizzo e-mail, perciò il Suo resta com’è.
account-since = Iscrizione
account-until = Fine dell’account
account-authorities = Ruolo
account-administrator = Amministrazione
account-reader = Lettura: vede tutto e non modifica nulla
account-auditor = Audit: vede tutto, anche la cronologia, e non modifica nulla
account-user-administrator = Amministrazione degli utenti
account-client-administrator = Amministrazione dei client
account-sign-out = Esci

account-groups = Gruppi

account-identities = Account collegati
account-identities-none = Colleghi un account di un altro provider per usarlo all’accesso.
account-identity-linked = Account collegato
account-identity-certificate = Certificato
account-identity-ssh-key = Chiave SSH
account-identity-primary = Predefinito
account-identity-fingerprint = Impronta
account-identity-since = Data di aggiunta
account-identity-remove = Rimuovi

account-key-add = Aggiungi una chiave SSH
account-key-text = Con essa entra nelle macchine che conoscono il Suo account.
account-key-key = La Sua chiave pubblica
account-key-hint = È la riga contenuta nel file il cui nome finisce in .pub, per esempio id_ed25519.pub.
account-key-name = Nome
account-key-name-hint = Per esempio “Portatile”.
account-key-none = Questa non è una chiave pubblica. È una riga che inizia con ssh- o ecdsa-.
account-key-private = Questa è la Sua chiave privata, che nessun altro deve avere. Non è stata salvata. Incolli quella del file il cui nome finisce in .pub.
account-key-weak = Le chiavi di questo tipo non sono più sicure. Ne crei una nuova con: ssh-keygen -t ed25519
account-key-taken = Questa chiave non può essere aggiunta: appartiene, o apparteneva, a un altro account.
account-key-too-many = Il Suo account ha già il numero massimo di chiavi. Ne rimuova prima una.
account-key-added = La chiave SSH { $fingerprint } è stata aggiunta.
account-key-removed = La chiave SSH { $fingerprint } è stata rimossa.

account-login-remove-title = Rimuovere questo account collegato?
account-login-remove-text = Il Suo account presso { $issuer } non sarà più collegato al Suo account qui. Solo un amministratore potrà ricollegarlo.
account-login-removed = L’account collegato è stato rimosso.
account-login-last = Non potrebbe più accedere: questa è l’unica via di accesso al Suo account. Imposti prima una password.

account-sessions = Sessioni
account-session-count =
    { $count ->
        [one] Ha una sessione aperta.
       *[other] Ha { $count } sessioni aperte.
    }
account-session-this = Questa sessione
account-session-address = Indirizzo IP
account-session-began = Inizio
account-session-seen = Ultimo uso
account-session-now = attiva ora
account-session-active = attiva { $duration } fa
account-session-unknown = Browser sconosciuto
account-session-end = Disconnetti
account-session-end-all = Esci ovunque
account-session-end-all-text = Chiude tutte le sessioni, compresa questa, e annulla tutti i token che le applicazioni hanno a Suo nome.

account-password = Password
account-password-change = Cambia password
account-password-none = Il Suo account non ha una password. Chieda a { $contact } un link per impostarla.
account-password-none-general = Il Suo account non ha una password. Chieda a un amministratore di { $organisation } un link per impostarla.
account-password-current = Password attuale
account-password-new = Nuova password
account-password-again = Nuova password, una seconda volta
account-password-submit = Cambia password
account-password-text = Il cambio della password chiude tutte le sue sessioni e revoca tutti i suoi token.

account-certificate-ended = Questo certificato è scaduto. Colleghi quello rinnovato.
account-certificate-ends-soon = Questo certificato scade tra { $duration }. Lo rinnovi e acceda una volta con quello nuovo.
account-certificate-link = Collega il certificato di questo browser
account-certificate-remove = Rimuovi questo certificato
account-certificate-last = Non potrebbe più accedere: questo certificato è l’unica via di accesso al Suo account. Imposti prima una password o colleghi un altro certificato.

account-data = I Suoi dati
account-data-text = Un file JSON con tutti i dati che La riguardano.
account-data-download = Scarica

account-done-session = La sessione è chiusa.
account-done-approval = L’accesso è revocato.
account-done-certificate = Il certificato è collegato.
account-done-joined = Ora è membro.
account-done-merged = Il Suo account ha ricevuto ciò che aveva richiesto.
account-done-unlinked = Il certificato non è più collegato.
account-wrong-password = La password attuale non è corretta.

password-hint = Almeno { $minimum } caratteri. Una frase di più parole è una buona password.
password-need-current = Inserisca la password attuale.
password-need-new = Inserisca una nuova password.
password-need-again = Inserisca la nuova password una seconda volta.
password-differ = Le due nuove password sono diverse.
password-short = La password è troppo corta: servono almeno { $minimum } caratteri.
password-long = La password è troppo lunga.
password-character = La password contiene un carattere che non si può digitare.
password-common = Questa password è tra le prime che vengono provate. Ne scelga un’altra.
password-personal = La password è troppo simile al nome utente o all’indirizzo e-mail. Ne scelga un’altra.
password-temporary = Scelga una password diversa da quella provvisoria.
password-pattern = La password non rispetta le regole di { $organisation }.

account-text = Le Sue informazioni personali e i dati che La riguardano.
account-security-text = I Suoi metodi di accesso e le sessioni aperte.
account-trusted-devices = Dispositivi attendibili
account-certificates = Certificati X.509
account-certificates-text = I certificati e le chiavi SSH che La identificano presso i servizi.
account-certificates-none = Nessun certificato
account-certificates-ask = Un amministratore può collegare un certificato al Suo account.
account-keys = Chiavi SSH
account-keys-none = Nessuna chiave SSH

account-tokens-text = I token di aggiornamento consentono alle applicazioni di mantenere l’accesso in Sua assenza.
account-tokens-none = Nessun token di aggiornamento
account-tokens-none-text = Un token compare qui quando concede a un’applicazione l’accesso offline.
account-tokens-exchanged = I token che un servizio ha ottenuto per scambio non sono elencati. Per revocarli, rimuova l’accesso del servizio:
account-tokens-scopes = Scope
account-tokens-issued = Emissione
account-tokens-expires = Scadenza
account-tokens-unused = Non ancora
account-tokens-untracked = Non registrato
account-tokens-revoke = Revoca
account-tokens-revoke-title = Revocare questo token?
account-tokens-revoke-text = { $name } non potrà più usare il token emesso in data { $time }. Gli altri token di aggiornamento restano validi.
account-tokens-revoked = Il token è stato revocato.
account-tokens-gone = Questo non è uno dei Suoi token attivi.

account-deletion = Elimina account
account-deletion-text = Un amministratore esamina la richiesta. Fino ad allora l’account funziona come sempre e può annullarla.
account-deletion-title = Richiedere l’eliminazione dell’account?
account-deletion-effect = L’eliminazione dell’account { $user } rimuove profilo e appartenenze e revoca sessioni e token. È definitiva.
account-deletion-submit = Richiedi l’eliminazione
account-deletion-pending = Ha richiesto l’eliminazione del Suo account
account-deletion-cancel = Annulla la richiesta
account-deletion-cancelled = La richiesta di eliminazione è stata annullata.
account-deletion-rejected = La richiesta di eliminazione è stata respinta

deletions-tab = Eliminazioni di account
deletions-text = Gli utenti che hanno chiesto l’eliminazione del proprio account.
deletions-none = Nessuna richiesta di eliminazione in attesa
deletions-none-text = Gli utenti richiedono l’eliminazione dell’account dal proprio profilo.
deletions-approve-title = Eliminare l’account di { $name }?
deletions-from-source = L’account proviene da una fonte di identità, che può ricrearlo. Lo rimuova anche lì.
deletions-approved = L’account di { $name } è stato eliminato.
deletions-reject = Respingi
deletions-reject-title = Respingere la richiesta di { $name }?
deletions-reason = Motivo comunicato all’utente
deletions-rejected = La richiesta di { $name } è stata respinta.
deletions-gone = La richiesta è stata annullata o già decisa.
deletions-last-administrator = L’ultimo amministratore non può essere eliminato. Ne aggiunga prima un altro.
