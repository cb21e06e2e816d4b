# What happened in the organisation, and who did it.

# People.
history-user-create = { $person } ha ora un account
history-user-delete = L’account di { $person } è stato eliminato
history-user-erase = I dati di { $person } sono in corso di cancellazione
history-user-erased = I dati di { $person } sono stati cancellati
history-user-readmit = { $person } può tornare dopo la cancellazione dei dati
history-user-update = Il profilo di { $person } è stato modificato
history-user-suspend = L’account di { $person } è stato sospeso
history-user-restore = L’account di { $person } è stato riattivato
history-user-set-end-time = L’account di { $person } ha un’altra scadenza
history-user-grant-role = { $person } ha ricevuto un ruolo: { $role }
history-user-withdraw-role = { $person } non ha più il ruolo: { $role }
history-user-set-password = { $person } ha una nuova password
history-user-add-app = { $person } ha una nuova app di autenticazione
history-user-add-passkey = { $person } ha una nuova passkey
history-user-add-recovery-codes = { $person } ha nuovi codici di recupero
history-user-remove-app = { $person } non ha più un’app di autenticazione
history-user-remove-passkey = { $person } ha rimosso una passkey
history-user-remove-factors = Tutti i secondi fattori di { $person } sono stati rimossi
history-user-use-recovery-code = { $person } ha usato un codice di recupero
history-user-passkey-counter = { $person } ha usato una passkey che potrebbe essere una copia
history-user-passkey-backup = È cambiata la possibilità di copiare su altri dispositivi una passkey di { $person }
history-user-remove-password = { $person } non ha più una password
history-user-link-identity-certificate = { $person } ha un nuovo certificato
history-user-link-identity-ssh-key = { $person } ha una nuova chiave SSH
history-user-link-identity-oidc = { $person } ha collegato un account esterno
history-user-unlink-identity-certificate = { $person } ha un certificato in meno
history-user-unlink-identity-ssh-key = { $person } ha una chiave SSH in meno
history-user-unlink-identity-oidc = { $person } ha scollegato un account esterno
history-user-move-certificates = I certificati di { $person } hanno un altro emittente
history-user-end-access = Tutte le sessioni di { $person } sono state chiuse
history-link-create = È stato creato un link per scegliere una password per { $person }
history-link-redeem = { $person } ha usato un link per scegliere una password
history-held-end-date-hold = Una scadenza di { $person } attende una decisione
history-held-end-date-drop-role = Una scadenza in attesa del ruolo { $text } è stata scartata
history-held-end-date-drop = Una scadenza di { $person } che era in attesa non vale più
history-ending-stage-account = L’account di { $person } sta per scadere
history-ending-stage-client = { $client } sta per scadere
history-ending-approve = Account e applicazioni scaduti possono essere sospesi o eliminati

# Joining.
history-registration-apply = Qualcuno ha richiesto un account
history-registration-confirm = È stato confermato l’indirizzo e-mail di una richiesta di account
history-registration-approve = La richiesta di account di { $person } è stata approvata
history-registration-refuse = Una richiesta di account è stata rifiutata
history-registration-offer = A chi richiede un account è stato chiesto se quello di { $person } è il suo
history-registration-send-again = Un’e-mail su una richiesta di account è stata inviata di nuovo
history-invitation-create = È stato inviato un invito
history-invitation-send-again = Un invito è stato inviato di nuovo
history-invitation-withdraw = Un invito è stato ritirato
history-invitation-accept = { $person } ha accettato un invito
history-invitation-claim = { $person } ha chiesto di usare un invito inviato a un altro indirizzo
history-invitation-allow = { $person } può usare un invito inviato a un altro indirizzo
history-invitation-turn-down = { $person } non può usare un invito inviato a un altro indirizzo
history-group-request-create = { $person } ha chiesto di entrare in { $group }
history-group-request-approve = La richiesta di { $person } di entrare in { $group } è stata approvata
history-group-request-refuse = La richiesta di { $person } di entrare in { $group } è stata rifiutata
history-group-request-withdraw = { $person } non chiede più di entrare in { $group }

# Groups.
history-group-add-member = { $person } fa ora parte di { $group }
history-group-remove-member = { $person } ha lasciato { $group }
history-group-create = Il gruppo { $group } è stato creato
history-group-delete = Il gruppo { $text } è stato eliminato
history-group-update = Il gruppo { $group } è stato modificato
history-group-move = Un gruppo è stato spostato: { $group }
history-group-add-manager = { $person } ora gestisce { $group }
history-group-remove-manager = { $person } non gestisce più { $group }
history-group-grant-role = Tutti i membri di { $group } hanno ricevuto un ruolo: { $role }
history-group-withdraw-role = { $group } non dà più ai suoi membri il ruolo: { $role }

# Applications.
history-client-create = L’applicazione { $client } è stata aggiunta
history-client-register = L’applicazione { $client } è stata registrata
history-client-update = L’applicazione { $client } è stata modificata
history-client-enable = L’applicazione { $client } è stata riattivata
history-client-disable = L’applicazione { $client } è stata sospesa
history-client-rotate-secret = L’applicazione { $client } ha un nuovo segreto
history-client-set-token = L’applicazione { $client } ha un nuovo token di registrazione
history-client-end-tokens = L’applicazione { $client } ha perso gli accessi che aveva
history-client-delete = L’applicazione { $client } è stata eliminata
history-client-expire = Sono state eliminate applicazioni che nessuno aveva usato
history-client-add-owner = { $person } gestisce l’applicazione { $client }
history-client-remove-owner = { $person } non gestisce più l’applicazione { $client }

# Signing in, and access.
history-session-start = { $person } ha effettuato l’accesso
history-session-sign-out = { $person } ha chiuso la sessione
history-session-end = Una sessione di { $person } è stata chiusa
history-sign-in-delayed = Troppi tentativi di accesso all’account di { $person }: i prossimi devono attendere
history-sign-in-incomplete = { $person } ha iniziato ad accedere e deve prima fare altro
history-refused = Alcuni tentativi di accesso sono stati rifiutati
history-consent-give = { $person } ha consentito l’accesso a { $client }
history-consent-remove = { $client } non ha più accesso all’account di { $person }
history-device-code-approve = { $person } ha consentito l’accesso a { $client } su un dispositivo
history-device-code-deny = { $person } ha rifiutato l’accesso a { $client } su un dispositivo
history-device-code-delayed = { $person } ha digitato troppi codici sbagliati: i prossimi devono attendere
history-code-reuse = { $client } ha perso un accesso, perché il suo codice è stato usato due volte
history-device-code-reuse = { $client } ha perso un accesso, perché il suo codice per dispositivi è stato usato due volte
history-refresh-reuse = { $client } ha perso un accesso, perché un vecchio token è stato usato di nuovo
history-refresh-revoke = Un accesso di { $client } è stato revocato
history-token-revoke = Un access token è stato revocato

# Access rules.
history-scope-create = Lo scope { $text } è stato aggiunto
history-scope-update = Lo scope { $text } è stato modificato
history-scope-delete = Lo scope { $text } è stato eliminato
history-scope-policy-create = È stata aggiunta una regola di accesso
history-scope-policy-update = È stata modificata una regola di accesso
history-scope-policy-delete = È stata eliminata una regola di accesso
history-exchange-policy-create = È stata aggiunta una regola per lo scambio di token
history-exchange-policy-delete = È stata eliminata una regola per lo scambio di token

# Rules of use.
history-rules-create = Ora ci sono regole d’uso
history-rules-update = Le regole d’uso sono state modificate
history-rules-touch = Tutti devono firmare di nuovo le regole d’uso
history-rules-delete = Non ci sono più regole d’uso
history-rules-sign = { $person } ha firmato le regole d’uso
history-rules-sign-for = È stata annotata la firma di { $person } sotto le regole d’uso
history-rules-ask-again = { $person } deve firmare di nuovo le regole d’uso

# The organisation.
history-realm-create = L’organizzazione è stata creata
history-realm-restore = L’organizzazione è stata ripristinata da un backup
history-realm-update = Le impostazioni sono state modificate
history-letter-set = Il testo di un’e-mail è stato modificato: { $text }
history-letter-reset = Un’e-mail ha di nuovo il testo abituale: { $text }
history-realm-end-tokens = Tutti gli accessi sono stati revocati in una volta
history-key-publish = È stata pubblicata una nuova chiave di firma
history-key-activate = È in uso un’altra chiave di firma
history-key-import = È stata importata una chiave di firma
history-key-allow-eddsa = Le applicazioni possono usare firme EdDSA
history-key-retire = Una vecchia chiave di firma non è più in uso
history-key-withdraw = Una chiave di firma è stata ritirata
history-vo-create = La VO { $text } è stata creata
history-vo-update = La VO { $text } è stata modificata
history-vo-delete = La VO { $text } è stata eliminata
history-vo-request-certificate = È stato richiesto un certificato per la VO { $text }
history-vo-import-signer = La VO { $text } ha un nuovo certificato
history-vo-switch-signer = La VO { $text } firma con un altro certificato
history-audit-retain = Questa cronologia viene conservata per un altro periodo
history-audit-erase = Il testo di una voce di questa cronologia è stato cancellato
history-message-retry = Un messaggio viene inviato di nuovo
history-message-drop = Un messaggio non viene più inviato
history-restore-repeat = È stata ripetuta una modifica che il ripristino di un backup aveva annullato
history-restore-signing-keys = Dopo un ripristino sono di nuovo in uso le chiavi di firma più recenti
history-restore-vo-signer = Dopo un ripristino la VO { $text } ha di nuovo il certificato più recente

# Roles, as these sentences name them.
history-role-administrator = amministrazione
history-role-reader = lettura
history-role-auditor = audit
history-role-people = amministrazione delle persone
history-role-clients = amministrazione delle applicazioni
history-role-manager = responsabile di { $group }

# An event without a sentence of its own, and one whose text was erased.
history-event = { $event }: { $object }
history-erased = Il testo di questa voce è stato cancellato

# Who did it.
history-by = { $name }
history-by-unknown = Non più noto
history-by-you = Lei
history-by-operator = { $name } (gestore)
history-by-nobody = Qualcuno senza sessione
history-by-itself = Automatico

# The page.
history-title = Cronologia
history-filter = Mostra
history-all = Tutto
history-people = Persone
history-groups = Gruppi
history-applications = Applicazioni
history-sessions = Accessi
history-settings = Impostazioni
history-narrow = Restringi la ricerca
history-person = Di chi si tratta?
history-person-hint = Un nome utente o un indirizzo e-mail.
history-nobody = Nessuno ha questo nome o indirizzo. Per un account eliminato, indichi il suo ID.
history-actor = Chi l’ha fatto?
history-actor-hint = Una persona, o l’ID di un’applicazione.
history-since = Primo giorno
history-day-hint = Per esempio 2027-01-31. I giorni sono contati in UTC.
history-until = Ultimo giorno
history-no-day = Scriva la data così: 2027-01-31.
history-search = Mostra queste voci
history-reset = Mostra tutto
history-what = Che cosa è successo
history-who = Da chi
history-when = Quando
history-from = Provenienza
history-nothing = Non è successo nulla del genere.
history-not-yet = Finora non è stato trovato nulla. “Avanti” cerca più indietro nel tempo.
history-idm-create = La fonte di identità { $text } è stata collegata
history-idm-update = Le impostazioni di { $text } sono state modificate
history-idm-delete = La fonte di identità { $text } è stata eliminata
history-idm-add-key = È stata creata una chiave SCIM per { $text }
history-idm-remove-key = Una chiave SCIM di { $text } è stata rimossa
history-idm-agree = A { $text } è stato permesso di sospendere molte persone insieme
history-idm-sync = La directory { $text } è stata letta
history-idm-groups-missing = { $text } non ha indicato gruppi di { $person }
history-idm-user-missing = { $text } non elenca più { $person }
history-idm-user-found = { $text } elenca di nuovo { $person }
history-user-import = Un accesso di { $person } è stato ripreso dal server precedente
history-user-set-manager = L’account di { $person } è stato spostato nella fonte di identità { $text }
history-idm-ambiguous = { $text } ha inviato un identificativo di { $person } insieme a quello di un’altra persona, e nessuno ha avuto accesso
history-user-grant-app-role = { $person } ha ricevuto il ruolo { $text }
history-user-withdraw-app-role = Il ruolo { $text } è stato tolto a { $person }
history-group-grant-app-role = I membri di { $group } hanno ricevuto il ruolo { $text }
history-group-withdraw-app-role = Il ruolo { $text } è stato tolto ai membri di { $group }
history-app-role-define = Il ruolo { $text } è stato creato o modificato
history-app-role-delete = Il ruolo { $text } è stato eliminato
history-app-role-propose = Il ruolo { $text } è stato proposto per { $person }
history-app-role-turn-down = Il ruolo { $text } per { $person } è stato respinto
history-policy-set-save = Le politiche di { $client } sono state modificate
history-receiver-set = Il destinatario { $text } è stato creato o modificato
history-receiver-delete = Il destinatario { $text } è stato eliminato
history-receiver-switch-off = Il destinatario { $text } è stato disattivato
history-receiver-switch-on = Il destinatario { $text } è stato attivato
history-review-create = La revisione { $text } è iniziata
history-review-answer = Un accesso è stato esaminato nella revisione { $text }
history-review-extend = La revisione { $text } è stata prorogata
history-review-cancel = La revisione { $text } è stata annullata
history-review-hold = La revisione { $text } è in attesa di approvazione
history-review-approve = Le revoche della revisione { $text } sono state approvate
history-review-close = La revisione { $text } è terminata
history-organisation-set = L’organizzazione di { $group } è stata creata o modificata
history-organisation-delete = { $group } non è più un’organizzazione
history-user-expire = L’account di { $person } è scaduto
history-group-expire-member = L’appartenenza di { $person } a { $group } è scaduta
history-group-start-member = L’appartenenza di { $person } a { $group } è iniziata
history-user-expire-role = Un ruolo di { $person } è scaduto: { $role }
history-user-expire-app-role = Il ruolo { $text } di { $person } è scaduto
history-user-start-app-role = Il ruolo { $text } di { $person } è iniziato
history-group-expire-role = Un ruolo di { $group } è scaduto: { $role }
history-group-expire-app-role = Il ruolo { $text } di { $group } è scaduto
history-group-start-app-role = Il ruolo { $text } di { $group } è iniziato
