# Audit log: event descriptions and the audit page.

# User events.
audit-user-create = { $user } ha ora un account
audit-user-delete = L’account di { $user } è stato eliminato
audit-user-erase = I dati di { $user } sono in corso di cancellazione
audit-user-erased = I dati di { $user } sono stati cancellati
audit-user-readmit = { $user } può tornare dopo la cancellazione dei dati
audit-user-update = Il profilo di { $user } è stato modificato
audit-user-suspend = L’account di { $user } è stato sospeso
audit-user-restore = L’account di { $user } è stato riattivato
audit-user-set-end-time = L’account di { $user } ha un’altra scadenza
audit-user-grant-role = { $user } ha ricevuto un ruolo: { $role }
audit-user-revoke-role = { $user } non ha più il ruolo: { $role }
audit-user-set-password = { $user } ha una nuova password
audit-user-add-app = { $user } ha una nuova app di autenticazione
audit-user-add-passkey = { $user } ha una nuova passkey
audit-user-add-recovery-codes = { $user } ha nuovi codici di recupero
audit-user-remove-app = { $user } non ha più un’app di autenticazione
audit-user-remove-passkey = { $user } ha rimosso una passkey
audit-user-remove-factors = Tutti i secondi fattori di { $user } sono stati rimossi
audit-user-add-trusted-device = { $user } ha aggiunto un dispositivo attendibile
audit-user-remove-trusted-device = Un dispositivo attendibile di { $user } è stato rimosso
audit-user-use-recovery-code = { $user } ha usato un codice di recupero
audit-user-passkey-counter = { $user } ha usato una passkey che potrebbe essere una copia
audit-user-passkey-backup = È cambiata la possibilità di copiare su altri dispositivi una passkey di { $user }
audit-user-remove-password = { $user } non ha più una password
audit-user-link-identity-certificate = { $user } ha un nuovo certificato
audit-user-link-identity-ssh-key = { $user } ha una nuova chiave SSH
audit-user-link-identity-oidc = { $user } ha collegato un account esterno
audit-user-unlink-identity-certificate = { $user } ha un certificato in meno
audit-user-unlink-identity-ssh-key = { $user } ha una chiave SSH in meno
audit-user-unlink-identity-oidc = { $user } ha scollegato un account esterno
audit-user-move-certificates = I certificati di { $user } hanno un altro emittente
audit-user-end-access = Tutte le sessioni di { $user } sono state chiuse
audit-link-create = È stato creato un link per scegliere una password per { $user }
audit-link-redeem = { $user } ha usato un link per scegliere una password
audit-held-end-date-hold = Una scadenza di { $user } attende una decisione
audit-held-end-date-drop-role = Una scadenza in attesa del ruolo { $text } è stata scartata
audit-held-end-date-drop = Una scadenza di { $user } che era in attesa non vale più
audit-ending-stage-account = L’account di { $user } sta per scadere
audit-ending-stage-client = { $client } sta per scadere
audit-ending-approve = Account e applicazioni scaduti possono essere sospesi o eliminati

# Registration and invitation events.
audit-registration-apply = Qualcuno ha richiesto un account
audit-registration-confirm = È stato confermato l’indirizzo e-mail di una richiesta di account
audit-registration-approve = La richiesta di account di { $user } è stata approvata
audit-registration-reject = Una richiesta di account è stata rifiutata
audit-registration-offer = A chi richiede un account è stato chiesto se quello di { $user } è il suo
audit-registration-send-again = Un’e-mail su una richiesta di account è stata inviata di nuovo
audit-invitation-create = È stato inviato un invito
audit-invitation-send-again = Un invito è stato inviato di nuovo
audit-invitation-revoke = Un invito è stato ritirato
audit-invitation-accept = { $user } ha accettato un invito
audit-invitation-link-create = È stato creato un link di invito
audit-invitation-link-request = È stato richiesto un invito tramite un link
audit-invitation-link-revoke = Un link di invito è stato revocato
audit-invitation-link-use = { $user } ha aderito tramite un link di invito
audit-invitation-claim = { $user } ha chiesto di usare un invito inviato a un altro indirizzo
audit-invitation-allow = { $user } può usare un invito inviato a un altro indirizzo
audit-invitation-reject = { $user } non può usare un invito inviato a un altro indirizzo
audit-group-request-create = { $user } ha chiesto di entrare in { $group }
audit-group-request-approve = La richiesta di { $user } di entrare in { $group } è stata approvata
audit-group-request-reject = La richiesta di { $user } di entrare in { $group } è stata rifiutata
audit-group-request-revoke = { $user } non chiede più di entrare in { $group }
audit-deletion-create = { $user } ha chiesto l’eliminazione del proprio account
audit-deletion-cancel = { $user } ha annullato la richiesta di eliminazione
audit-deletion-approve = La richiesta di eliminazione di { $user } è stata approvata
audit-deletion-reject = La richiesta di eliminazione di { $user } è stata respinta

# Group events.
audit-group-add-member = { $user } fa ora parte di { $group }
audit-group-remove-member = { $user } ha lasciato { $group }
audit-group-create = Il gruppo { $group } è stato creato
audit-group-delete = Il gruppo { $text } è stato eliminato
audit-group-update = Il gruppo { $group } è stato modificato
audit-group-move = Un gruppo è stato spostato: { $group }
audit-group-add-manager = { $user } ora gestisce { $group }
audit-group-remove-manager = { $user } non gestisce più { $group }
audit-group-grant-role = Tutti i membri di { $group } hanno ricevuto un ruolo: { $role }
audit-group-revoke-role = { $group } non dà più ai suoi membri il ruolo: { $role }

# Client events.
audit-client-create = L’applicazione { $client } è stata aggiunta
audit-client-register = L’applicazione { $client } è stata registrata
audit-client-update = L’applicazione { $client } è stata modificata
audit-client-enable = L’applicazione { $client } è stata riattivata
audit-client-disable = L’applicazione { $client } è stata sospesa
audit-client-rotate-secret = L’applicazione { $client } ha un nuovo segreto
audit-client-revoke-old-secret = Il vecchio segreto dell’applicazione { $client } è stato revocato
audit-claim-save = Il claim personalizzato { $text } è stato salvato
audit-claim-delete = Il claim personalizzato { $text } è stato eliminato
audit-workload-issuer-save = L’emittente di token per workload { $text } è stato salvato
audit-workload-issuer-delete = L’emittente di token per workload { $text } è stato eliminato
audit-client-set-token = L’applicazione { $client } ha un nuovo token di registrazione
audit-client-end-tokens = L’applicazione { $client } ha perso gli accessi che aveva
audit-client-delete = L’applicazione { $client } è stata eliminata
audit-client-expire = Sono state eliminate applicazioni che nessuno aveva usato
audit-client-add-owner = { $user } gestisce l’applicazione { $client }
audit-client-remove-owner = { $user } non gestisce più l’applicazione { $client }

# Sign-in and access events.
audit-session-start = { $user } ha effettuato l’accesso
audit-session-sign-out = { $user } ha chiuso la sessione
audit-session-end = Una sessione di { $user } è stata chiusa
audit-sign-in-delayed = Troppi tentativi di accesso all’account di { $user }: i prossimi devono attendere
audit-sign-in-incomplete = { $user } ha iniziato l’accesso
audit-rejected = Autenticazione non riuscita
audit-consent-give = { $user } ha consentito l’accesso a { $client }
audit-consent-remove = { $client } non ha più accesso all’account di { $user }
audit-device-code-approve = { $user } ha consentito l’accesso a { $client } su un dispositivo
audit-device-code-deny = { $user } ha rifiutato l’accesso a { $client } su un dispositivo
audit-device-code-delayed = { $user } ha digitato troppi codici sbagliati: i prossimi devono attendere
audit-code-reuse = { $client } ha perso un accesso, perché il suo codice è stato usato due volte
audit-device-code-reuse = { $client } ha perso un accesso, perché il suo codice per dispositivi è stato usato due volte
audit-refresh-reuse = { $client } ha perso un accesso, perché un vecchio token è stato usato di nuovo
audit-refresh-revoke = Un accesso di { $client } è stato revocato
audit-token-revoke = Un access token è stato revocato

# Scope and policy events.
audit-scope-create = Lo scope { $text } è stato aggiunto
audit-scope-update = Lo scope { $text } è stato modificato
audit-scope-delete = Lo scope { $text } è stato eliminato
audit-scope-policy-create = È stata aggiunta una regola di accesso
audit-scope-policy-update = È stata modificata una regola di accesso
audit-scope-policy-delete = È stata eliminata una regola di accesso
audit-exchange-policy-create = È stata aggiunta una regola per lo scambio di token
audit-exchange-policy-update = È stata modificata una regola per lo scambio di token
audit-exchange-policy-delete = È stata eliminata una regola per lo scambio di token

# Acceptable use policy (AUP) events.
audit-aup-create = Le condizioni d’uso sono state pubblicate
audit-aup-update = Le condizioni d’uso sono state modificate
audit-aup-touch = Tutti gli utenti devono accettare di nuovo le condizioni d’uso
audit-aup-delete = Le condizioni d’uso sono state rimosse
audit-aup-sign = { $user } ha accettato le condizioni d’uso
audit-aup-sign-for = Per { $user } è stata registrata l’accettazione delle condizioni d’uso
audit-aup-ask-again = { $user } deve accettare di nuovo le condizioni d’uso

# Realm events.
audit-realm-create = L’organizzazione è stata creata
audit-realm-set-issuer = L’URL dell’emittente dell’organizzazione è stato modificato
audit-realm-retire-issuer = Un URL precedente dell’emittente dell’organizzazione è stato ritirato
audit-realm-delete = L’organizzazione è stata eliminata
audit-realm-move = L’organizzazione è stata spostata in questo cluster
audit-realm-recover = L’organizzazione eliminata è stata recuperata
audit-realm-restore = L’organizzazione è stata ripristinata da un backup
audit-realm-update = Le impostazioni sono state modificate
audit-email-template-set = Il testo di un’e-mail è stato modificato: { $text }
audit-email-template-reset = Un’e-mail ha di nuovo il testo abituale: { $text }
audit-realm-end-tokens = Tutti gli accessi sono stati revocati in una volta
audit-key-publish = È stata pubblicata una nuova chiave di firma
audit-key-activate = È in uso un’altra chiave di firma
audit-key-import = È stata importata una chiave di firma
audit-key-allow-eddsa = Le applicazioni possono usare firme EdDSA
audit-key-retire = Una vecchia chiave di firma non è più in uso
audit-key-revoke = Una chiave di firma è stata ritirata
audit-vo-create = La VO «{ $text }» è stata creata
audit-vo-update = La VO «{ $text }» è stata modificata
audit-vo-delete = La VO «{ $text }» è stata eliminata
audit-vo-request-certificate = È stato richiesto un certificato per la VO «{ $text }»
audit-vo-import-signer = La VO «{ $text }» ha un nuovo certificato
audit-vo-switch-signer = La VO «{ $text }» firma con un altro certificato
audit-audit-retain = La conservazione del registro di audit è stata modificata
audit-audit-archive = L’archiviazione del registro di audit è stata modificata
audit-audit-erase = Il testo di un evento di audit è stato cancellato
audit-message-retry = Un messaggio viene inviato di nuovo
audit-message-drop = Un messaggio non viene più inviato
audit-restore-repeat = È stata ripetuta una modifica che il ripristino di un backup aveva annullato
audit-restore-signing-keys = Dopo un ripristino sono di nuovo in uso le chiavi di firma più recenti
audit-restore-vo-signer = Dopo un ripristino la VO «{ $text }» ha di nuovo il certificato più recente

# Role names, as used in the event descriptions.
audit-role-administrator = amministrazione
audit-role-reader = lettura
audit-role-auditor = audit
audit-role-user-administrator = amministrazione delle persone
audit-role-clients = amministrazione delle applicazioni
audit-role-manager = responsabile di { $group }

# Fallbacks for an event that has no description, and for an erased entry.
audit-event = { $event }: { $object }
audit-erased = Il testo di questa voce è stato cancellato

# The actor of an event.
audit-by = { $name }
audit-by-unknown = Sconosciuto
audit-by-you = Lei
audit-by-operator = Operatore ({ $name })
audit-by-anonymous = Non autenticato
audit-by-itself = Sistema

# The audit log page.
audit-intro = Modifiche, accessi e tentativi respinti, dai più recenti. Le date sono in UTC.
audit-rejections = Respinti
audit-rejected-user = Un accesso come { $user } è stato respinto
audit-rejected-unknown-user = L’accesso di un utente non identificato è stato respinto
audit-rejected-client = L’applicazione { $client } non è riuscita ad autenticarsi
audit-attempts =
    { $count ->
        [one] { $number } tentativo
       *[other] { $number } tentativi
    }
audit-action-verify-factor = Richiesto il secondo fattore
audit-action-add-factor = Deve aggiungere un secondo fattore
audit-action-password = Deve sostituire una password temporanea
audit-action-aup = Deve accettare le condizioni d’uso
audit-action-profile = Deve completare il profilo
audit-deleted-user = Utente eliminato { $id }
audit-deleted-group = { $id } (eliminato)
audit-local-operator = utente di sistema { $uid }
audit-filter = Mostra
audit-all = Tutti gli eventi
audit-users = Utenti
audit-groups = Gruppi
audit-applications = Applicazioni
audit-sessions = Accessi
audit-settings = Impostazioni
audit-user = Utente
audit-no-users = Nessuno ha questo nome o indirizzo. Per un account eliminato, indichi il suo ID.
audit-actor = Eseguito da
audit-actor-hint = Un utente o un ID client.
audit-since = Dal
audit-until = Al
audit-invalid-date = Scriva la data così: 2027-01-31.
audit-search = Applica i filtri
audit-reset = Rimuovi i filtri
audit-what = Evento
audit-who = Da chi
audit-when = Quando
audit-nothing = Nessun evento corrispondente
audit-archived = Gli eventi meno recenti sono archiviati e non vengono mostrati qui. Un operatore può cercarli.
audit-not-yet = Finora non è stato trovato nulla. “Avanti” cerca più indietro nel tempo.
audit-source-create = La fonte di identità «{ $text }» è stata collegata
audit-source-update = Le impostazioni di { $text } sono state modificate
audit-source-delete = La fonte di identità «{ $text }» è stata eliminata
audit-source-add-key = È stata creata una chiave SCIM per { $text }
audit-source-remove-key = Una chiave SCIM di { $text } è stata rimossa
audit-source-agree = A { $text } è stato permesso di sospendere molte persone insieme
audit-source-sync = La directory { $text } è stata letta
audit-source-groups-missing = { $text } non ha indicato gruppi di { $user }
audit-source-user-missing = { $text } non elenca più { $user }
audit-source-user-found = { $text } elenca di nuovo { $user }
audit-source-bind-group = { $group } è stato associato a un gruppo della directory { $text }
audit-user-import = Un accesso di { $user } è stato ripreso dal server precedente
audit-user-set-manager = { $user } ora appartiene alla fonte di identità «{ $text }»
audit-source-ambiguous = { $text } ha inviato un identificativo di { $user } insieme a quello di un’altra persona, e nessuno ha avuto accesso
audit-user-grant-app-role = { $user } ha ricevuto il ruolo { $text }
audit-user-revoke-app-role = Il ruolo { $text } è stato tolto a { $user }
audit-group-grant-app-role = I membri di { $group } hanno ricevuto il ruolo { $text }
audit-group-revoke-app-role = Il ruolo { $text } è stato tolto ai membri di { $group }
audit-app-role-define = Il ruolo { $text } è stato creato o modificato
audit-app-role-delete = Il ruolo { $text } è stato eliminato
audit-app-role-propose = Il ruolo { $text } è stato proposto per { $user }
audit-app-role-reject = Il ruolo { $text } per { $user } è stato respinto
audit-policy-set-save = Le politiche di { $client } sono state modificate
audit-subscription-set = La sottoscrizione «{ $text }» è stata salvata
audit-subscription-delete = La sottoscrizione «{ $text }» è stata eliminata
audit-subscription-disable = La sottoscrizione «{ $text }» è stata disattivata
audit-subscription-enable = La sottoscrizione «{ $text }» è stata attivata
audit-subscription-test = È stato richiesto un evento di prova per «{ $text }»
audit-review-create = La revisione { $text } è iniziata
audit-review-answer = Un accesso è stato esaminato nella revisione { $text }
audit-review-extend = La revisione { $text } è stata prorogata
audit-review-cancel = La revisione { $text } è stata annullata
audit-review-hold = La revisione { $text } è in attesa di approvazione
audit-review-approve = Le revoche della revisione { $text } sono state approvate
audit-review-close = La revisione { $text } è terminata
audit-organisation-set = L’organizzazione di { $group } è stata creata o modificata
audit-organisation-delete = { $group } non è più un’organizzazione
audit-user-expire = L’account di { $user } è scaduto
audit-user-expire-login = { $user } deve accedere di nuovo presso il provider
audit-group-expire-member = L’appartenenza di { $user } a { $group } è scaduta
audit-group-start-member = L’appartenenza di { $user } a { $group } è iniziata
audit-user-expire-role = Un ruolo di { $user } è scaduto: { $role }
audit-user-expire-app-role = Il ruolo { $text } di { $user } è scaduto
audit-user-start-app-role = Il ruolo { $text } di { $user } è iniziato
audit-group-expire-role = Un ruolo di { $group } è scaduto: { $role }
audit-group-expire-app-role = Il ruolo { $text } di { $group } è scaduto
audit-group-start-app-role = Il ruolo { $text } di { $group } è iniziato
audit-federation-key-add = È stata aggiunta una chiave a { $text }
audit-federation-key-promote = Un’altra chiave firma per { $text }
audit-federation-key-retire = È stata ritirata una chiave di { $text }
audit-sign-in-rules-save = Sono state salvate regole di accesso: { $text }
audit-hook-save = L’hook { $text } è stato salvato
audit-hook-delete = L’hook { $text } è stato eliminato
audit-action-hook = Verifica da parte di un hook
audit-user-view-start = Le pagine di { $user } sono state visualizzate come tale utente
audit-user-view-stop = La visualizzazione come { $user } è terminata
audit-user-store-proxy = È stato salvato un certificato proxy di { $user }
audit-user-delete-proxy = I certificati proxy salvati di { $user } sono stati eliminati
audit-user-generate-proxy = Un certificato proxy di { $user } è stato rilasciato a un client
audit-certificate-request-create = { $user } ha chiesto di collegare un certificato
audit-certificate-request-cancel = Una richiesta di collegamento di certificato di { $user } è stata rimossa
audit-certificate-request-approve = Una richiesta di collegamento di certificato di { $user } è stata approvata
audit-certificate-request-reject = Una richiesta di collegamento di certificato di { $user } è stata respinta
