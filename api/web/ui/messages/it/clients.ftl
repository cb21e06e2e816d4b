# Client administration.
clients-add = Aggiungi un’applicazione
clients-search = Nome, ID o indirizzo
client-list-empty = Le applicazioni compaiono qui
client-list-empty-detail = Siti, programmi e servizi che usano questo realm per l’accesso.
client-list-no-match = Nessuna applicazione corrispondente
client-list-show-all = Mostra tutte le applicazioni
client-list-status = Stato
client-list-active = Attiva
clients-filter = Quali applicazioni
clients-all = Tutte
clients-only-suspended = Sospese
clients-only-unused = Non usate da 90 giorni
clients-only-registered = Registrate da membri
clients-only-approved = Consentite per tutti
clients-count =
    { $count ->
        [0] Nessuna applicazione per ora.
        [one] 1 applicazione
       *[other] { $count } applicazioni
    }
clients-count-suspended =
    { $count ->
        [0] Nessuna applicazione è sospesa.
        [one] 1 applicazione sospesa
       *[other] { $count } applicazioni sospese
    }
clients-count-unused =
    { $count ->
        [0] Tutte le applicazioni sono state usate negli ultimi 90 giorni.
        [one] 1 applicazione non usata da 90 giorni
       *[other] { $count } applicazioni non usate da 90 giorni
    }
clients-count-registered =
    { $count ->
        [0] Nessun membro ha registrato un’applicazione.
        [one] 1 applicazione registrata da un membro
       *[other] { $count } applicazioni registrate da membri
    }
clients-count-approved =
    { $count ->
        [0] Nessuna applicazione è consentita per tutti.
        [one] 1 applicazione consentita per tutti
       *[other] { $count } applicazioni consentite per tutti
    }
clients-count-found =
    { $count ->
        [0] Nessuna applicazione corrisponde per nome, ID o indirizzo.
        [one] 1 applicazione trovata
       *[other] { $count } applicazioni trovate
    }
clients-too-many = Più di { $number } applicazioni
clients-name = Applicazione
clients-what = Tipo
clients-where = Indirizzo
clients-used = Ultimo uso
clients-never = mai
clients-suspended = sospesa
clients-approved = consentita per tutti
clients-website = Sito web
clients-page = Pagina nel browser
clients-program = Programma
clients-service = Servizio

clients-new = Nuova applicazione
clients-learns = Che cosa può sapere delle persone?
clients-learns-name = Nome
clients-learns-name-groups = Nome e gruppi
clients-learns-email = Indirizzo e-mail
clients-learns-groups = Gruppi
clients-defaults = Chiede il consenso alle persone · mantiene l’accesso per { $duration } · nessun accesso ai dati
clients-create = Crea l’applicazione
clients-create-hint = Poi potrà copiare il suo ID e il suo segreto.
clients-created-title = Applicazione creata
clients-created = { $name }: tutto pronto
clients-created-before = Questa applicazione è già stata creata e il suo segreto è stato mostrato allora. Se è andato perso, ne crei uno nuovo.
clients-next-website = Inserisca l’ID e il segreto nelle impostazioni del sito. Il resto lo trova da solo a questo indirizzo: { $discovery }
clients-next-page = Inserisca l’ID nelle impostazioni della pagina; il segreto non serve. Il resto lo trova da sola a questo indirizzo: { $discovery }
clients-next-program = Inserisca l’ID nelle impostazioni del programma; il segreto non serve. Il resto lo trova da solo a questo indirizzo: { $discovery }
clients-next-service = Il servizio ottiene i token con l’ID e il segreto. Il resto lo trova da solo a questo indirizzo: { $discovery }

clients-change = Modifica
clients-save = Salva
clients-saved = Salvato.
clients-usual = Come al solito
clients-wrong-span = Scriva una durata come 30m, 1h o 7d.
clients-wrong-number = Scriva un numero intero.
clients-all-users = Consentita per tutti
clients-all-users-hint = Vede questi dati senza chiedere il consenso a nessuno. Solo per ciò di cui la Sua organizzazione risponde; i programmi sui computer personali continuano a chiederlo.
clients-factor = Richiede un secondo fattore
clients-factor-hint = Chi non ne ha uno lo aggiunge all’accesso. L’accesso ottenuto senza secondo fattore non viene rinnovato.
clients-role-audiences = Riceve i ruoli di altri client
clients-role-audiences-hint = Un ID client per riga, oppure * per tutti. Un token destinato a un tale client contiene i ruoli che l’utente vi ha.
clients-stays = Mantiene l’accesso in assenza delle persone
clients-stays-hint = Riceve un refresh token (offline_access).
clients-policy = La sua informativa sulla privacy
clients-policy-hint = Il link compare quando chiede l’accesso.
clients-terms = Le sue condizioni d’uso
clients-terms-hint = Il link compare quando chiede l’accesso.
clients-signed-out = Dove si può andare dopo l’uscita?
clients-signed-out-hint = La documentazione dell’applicazione parla di post-logout redirect URI. Uno per riga.
clients-told = Dove viene avvisata di un’uscita
clients-told-hint = Il suo indirizzo https per il back-channel logout, se ne ha uno.
clients-max-age = Dopo quanto tempo bisogna accedere di nuovo?
clients-max-age-hint = Per esempio 8h. Altrimenti basta un accesso precedente.

clients-part-access = Permessi
clients-scopes = Che cos’altro può chiedere?
clients-scopes-hint = Scope, uno per riga, per esempio storage.read:/observations.
clients-grant-code = Le persone vi accedono in un browser
clients-grant-code-hint = authorization_code
clients-grant-refresh = Rinnova i suoi token
clients-grant-refresh-hint = refresh_token
clients-grant-device = Le persone vi accedono con un codice che mostra
clients-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, per programmi senza browser
clients-grant-itself = Ottiene token per sé stessa
clients-grant-itself-hint = client_credentials
clients-grant-exchange = Scambia i token che altri le inviano
clients-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, nei limiti delle regole di accesso
clients-grant-password = Chiede lei stessa la password alle persone
clients-grant-password-hint = password: viene a conoscere le password. Solo per vecchi programmi che non sanno fare altrimenti.
clients-up-scoping = Un token scambiato può dare più diritti del precedente
clients-up-scoping-hint = Altrimenti il limite sono gli scope del token inviato.
clients-introspection = Può chiedere quanto vale un token
clients-introspection-hint = Per i servizi a cui altri inviano token (introspection).
clients-own-audience = Solo per i token destinati a lei
clients-own-audience-hint = Di tutti gli altri non viene a sapere nulla.
clients-rate = Quante richieste può fare al minuto?
clients-rate-hint = Vuoto: come tutte le altre qui.

clients-part-tokens = Token
clients-access-life = Quanto durano gli access token?
clients-access-life-hint = Per esempio 1h. Vuoto: come per tutte le altre qui.
clients-refresh-life = Per quanto tempo mantiene l’accesso?
clients-refresh-life-hint = È la durata dei refresh token, per esempio 30d. Vuoto: come per tutte le altre qui.
clients-id-life = Quanto durano gli ID token?
clients-id-life-hint = Per esempio 10m. Vuoto: come per tutte le altre qui.
clients-device-life = Per quanto tempo vale il codice mostrato da un dispositivo?
clients-device-life-hint = Per esempio 10m. Vuoto: come per tutte le altre qui.
clients-reuse = Mantiene lo stesso refresh token
clients-reuse-hint = Altrimenti ne riceve ogni volta uno nuovo, così un furto si nota.
clients-clear = I nuovi access token annullano i precedenti
clients-clear-hint = Appena li rinnova.
clients-at-jwt = Gli access token seguono il formato della RFC 9068
clients-at-jwt-hint = Il loro tipo è at+jwt e indicano sempre a chi sono destinati.
clients-auth-time = Gli ID token indicano sempre l’ora dell’accesso
clients-auth-time-hint = Nel claim auth_time.
clients-alg = Con che cosa si firmano gli ID token?
clients-alg-hint = RS256 è compreso da tutte le applicazioni.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = Come dimostra la sua identità
clients-method = Con che cosa?
clients-method-hint = La documentazione dell’applicazione parla di token endpoint authentication.
clients-method-basic = Un segreto
clients-method-secret-jwt = Una firma con il suo segreto (client_secret_jwt)
clients-method-key = Una firma con la sua chiave (private_key_jwt)
clients-method-none = Niente: non può custodire un segreto (none)
clients-keys = Le sue chiavi pubbliche
clients-keys-hint = Servono per firmare con la propria chiave: PEM, o un JSON Web Key Set.
clients-pushes = Deve inviare le richieste in anticipo
clients-pushes-hint = Invia qui da sé ogni richiesta di accesso, così nessuno può modificarla nel browser (PAR).
clients-signs = Deve firmare le richieste
clients-signs-hint = Le richieste di accesso valgono solo se firmate con una delle sue chiavi (JAR).
clients-dpop = I suoi token valgono solo con la sua chiave
clients-dpop-hint = Firma una prova per ogni richiesta (DPoP). I servizi che accettano i suoi token devono verificarla.
clients-mtls = I suoi token valgono solo con il suo certificato
clients-mtls-hint = Presenta lo stesso certificato ovunque usi un token. I servizi che accettano i suoi token devono verificarlo.
clients-keys-at = Oppure l’indirizzo a cui le pubblica
clients-keys-at-hint = Inizia con https://.

clients-users =
    { $count ->
        [0] Non la usa nessuno.
        [one] La usa una persona.
       *[other] La usano { $count } persone.
    }
clients-users-many = La usano più di { $count } persone.
clients-suspend = Sospendi
clients-suspend-title = Sospendere { $name }?
clients-suspend-text = Nessuno potrà usarla fino alla riattivazione. Poi si potrà riprendere da dove si era rimasti.
clients-suspended-now = { $name }: applicazione sospesa.
clients-resume = Riattiva
clients-resumed = { $name }: applicazione riattivata.
clients-end-tokens = Revoca tutti gli accessi
clients-end-tokens-title = Revocare tutti gli accessi attuali di { $name }?
clients-end-tokens-text = Bisognerà accedervi di nuovo, e fino ad allora i programmi che lavorano per le persone si fermano. Non viene eliminato nulla.
clients-tokens-ended = Tutti gli accessi di { $name } sono stati revocati.
clients-delete = Elimina l’applicazione
clients-delete-title = Eliminare { $name }?
clients-delete-text = Nessuno potrà più accedervi. Il suo ID, il suo segreto e le sue impostazioni vanno persi definitivamente. Per fermarla per un po’, la sospenda.
clients-deleted = { $name }: applicazione eliminata.
clients-secret-new = Nuovo segreto
clients-secret-title = Un nuovo segreto per { $name }?
clients-secret-text = Quello vecchio smette subito di funzionare: nessuno potrà accedervi finché quello nuovo non sarà nelle impostazioni dell’applicazione.
clients-secret-submit = Crea un nuovo segreto
clients-secret-of = Il nuovo segreto di { $name }
clients-leaked = Forse qualcun altro conosce quello vecchio
clients-leaked-hint = In questo caso vengono revocati anche tutti gli accessi ottenuti con esso.
clients-no-secret = Questa applicazione non usa un segreto.
clients-owner-added = { $name } ora gestisce l’applicazione.
clients-owner-removed = Questa persona non gestisce più l’applicazione.
clients-owner-unknown = Nessuno ha il nome utente o l’indirizzo e-mail “{ $text }”.
clients-owners-many = Un’applicazione può avere al massimo { $count } responsabili. Ne rimuova prima uno.
clients-owner-has-many = Questa persona ha { $count } applicazioni, il massimo possibile.
clients-owners-early = Le applicazioni potranno avere responsabili al termine dell’aggiornamento del cluster.

client-page-page-suspended = Sospesa dal giorno { $day }. Nessuno può usarla.
client-page-page-used = ultimo uso: { $day }
client-page-page-never = mai usata
client-page-page-registered = Un membro l’ha registrata per sé.
client-page-page-ends = Sparirà il giorno { $day } se nessuno la usa prima.
client-page-page-try = Prova
client-page-page-access = Che cosa può fare, come lo leggono le persone
client-page-page-approved = È consentita per tutti: non si chiede il consenso a nessuno.
client-page-page-configuration = Per le sue impostazioni
client-page-page-secret = creato il giorno { $day }
client-page-page-lacks-secret = Non ha ancora un segreto, e senza non può far accedere nessuno.
client-page-page-addresses = Indirizzi di ritorno
client-page-page-owners = Responsabili
client-page-page-owners-hint = I responsabili ne modificano da soli le impostazioni, in “Le Sue applicazioni”.
client-page-page-remove-owner = Rimuovi { $name }
client-page-page-add-owner = Nome utente o indirizzo e-mail
client-page-page-add-owner-submit = Aggiungi
client-page-page-stop = Fermala
clients-saml = Sito web con SAML
clients-saml-new = Aggiungi un’applicazione SAML
clients-saml-ours = I nostri metadati, per l’applicazione
clients-saml-entity = Il suo ID entità
clients-saml-created = L’applicazione è stata aggiunta. Ora le servono i nostri metadati.
clients-saml-metadata = I suoi metadati
clients-saml-metadata-hint = Incollare l’XML offerto dall’applicazione. Sostituisce gli indirizzi e i certificati noti finora.
clients-saml-name = Riconosce le persone tramite
clients-saml-name-hint = Il NameID nelle asserzioni. Sceglierne uno solo se l’applicazione lo richiede.
clients-saml-asked = Ciò che richiede
clients-saml-persistent = Un ID che non cambia mai
clients-saml-transient = Un nuovo ID a ogni sessione
clients-saml-email = L’indirizzo e-mail verificato
clients-saml-username = Il nome utente
clients-saml-attributes = Attributi
clients-saml-attributes-hint = Uno per riga, con il suo claim, ad esempio memberOf=groups. Vuoto: uid, mail, displayName, givenName, sn e isMemberOf.
clients-saml-encrypt = Cifra le asserzioni
clients-saml-encrypt-hint = Così può leggerle solo l’applicazione, non il browser che le trasporta.
client-page-page-owner-blocked = Questa persona non può ottenere token, quindi l’applicazione non riceve gli scope scelti dai responsabili.
clients-owner-scope = Scope limitati dai responsabili
clients-owner-scope-hint = Separati da spazi. Li riceve per sé solo finché ogni responsabile è attivo e può averli.
clients-locked-fields = Campi che i responsabili non possono modificare
clients-locked-fields-hint = Uno per riga. Togliendo una riga si sblocca quel campo.
