# The applications of an organisation.
applications-add = Aggiungi un’applicazione
applications-search = Nome, ID o indirizzo
applications-filter = Quali applicazioni
applications-all = Tutte
applications-only-suspended = Sospese
applications-only-unused = Non usate da 90 giorni
applications-only-registered = Registrate da membri
applications-only-approved = Consentite per tutti
applications-count =
    { $count ->
        [0] Nessuna applicazione per ora.
        [one] 1 applicazione
       *[other] { $count } applicazioni
    }
applications-count-suspended =
    { $count ->
        [0] Nessuna applicazione è sospesa.
        [one] 1 applicazione sospesa
       *[other] { $count } applicazioni sospese
    }
applications-count-unused =
    { $count ->
        [0] Tutte le applicazioni sono state usate negli ultimi 90 giorni.
        [one] 1 applicazione non usata da 90 giorni
       *[other] { $count } applicazioni non usate da 90 giorni
    }
applications-count-registered =
    { $count ->
        [0] Nessun membro ha registrato un’applicazione.
        [one] 1 applicazione registrata da un membro
       *[other] { $count } applicazioni registrate da membri
    }
applications-count-approved =
    { $count ->
        [0] Nessuna applicazione è consentita per tutti.
        [one] 1 applicazione consentita per tutti
       *[other] { $count } applicazioni consentite per tutti
    }
applications-count-found =
    { $count ->
        [0] Nessuna applicazione corrisponde per nome, ID o indirizzo.
        [one] 1 applicazione trovata
       *[other] { $count } applicazioni trovate
    }
applications-too-many = Le applicazioni sono troppe per essere esaminate in questa pagina. L’API di amministrazione le elenca tutte.
applications-name = Applicazione
applications-what = Tipo
applications-where = Indirizzo
applications-used = Ultimo uso
applications-never = mai
applications-suspended = sospesa
applications-approved = consentita per tutti
applications-website = Sito web
applications-page = Pagina nel browser
applications-program = Programma
applications-service = Servizio

applications-new = Nuova applicazione
applications-learns = Che cosa può sapere delle persone?
applications-learns-name = Nome
applications-learns-name-groups = Nome e gruppi
applications-learns-email = Indirizzo e-mail
applications-learns-groups = Gruppi
applications-defaults = Chiede il consenso alle persone · mantiene l’accesso per { $span } · nessun accesso ai dati
applications-create = Crea l’applicazione
applications-create-hint = Poi potrà copiare il suo ID e il suo segreto.
applications-made-title = Applicazione creata
applications-made = { $name }: tutto pronto
applications-made-before = Questa applicazione è già stata creata e il suo segreto è stato mostrato allora. Se è andato perso, ne crei uno nuovo.
applications-next-website = Inserisca l’ID e il segreto nelle impostazioni del sito. Il resto lo trova da solo a questo indirizzo: { $discovery }
applications-next-page = Inserisca l’ID nelle impostazioni della pagina; il segreto non serve. Il resto lo trova da sola a questo indirizzo: { $discovery }
applications-next-program = Inserisca l’ID nelle impostazioni del programma; il segreto non serve. Il resto lo trova da solo a questo indirizzo: { $discovery }
applications-next-service = Il servizio ottiene i token con l’ID e il segreto. Il resto lo trova da solo a questo indirizzo: { $discovery }

applications-change = Modifica
applications-save = Salva
applications-saved = Salvato.
applications-usual = Come al solito
applications-wrong-span = Scriva una durata come 30m, 1h o 7d.
applications-wrong-number = Scriva un numero intero.
applications-everybody = Consentita per tutti
applications-everybody-hint = Vede questi dati senza chiedere il consenso a nessuno. Solo per ciò di cui la Sua organizzazione risponde; i programmi sui computer personali continuano a chiederlo.
applications-factor = Richiede un secondo fattore
applications-factor-hint = Chi non ne ha uno lo aggiunge all’accesso. L’accesso ottenuto senza secondo fattore non viene rinnovato.
applications-role-audiences = Riceve i ruoli di altri client
applications-role-audiences-hint = Un ID client per riga, oppure * per tutti. Un token destinato a un tale client contiene i ruoli che l’utente vi ha.
applications-stays = Mantiene l’accesso in assenza delle persone
applications-stays-hint = Riceve un refresh token (offline_access).
applications-policy = La sua informativa sulla privacy
applications-policy-hint = Il link compare quando chiede l’accesso.
applications-terms = Le sue condizioni d’uso
applications-terms-hint = Il link compare quando chiede l’accesso.
applications-signed-out = Dove si può andare dopo l’uscita?
applications-signed-out-hint = La documentazione dell’applicazione parla di post-logout redirect URI. Uno per riga.
applications-told = Dove viene avvisata di un’uscita
applications-told-hint = Il suo indirizzo https per il back-channel logout, se ne ha uno.
applications-max-age = Dopo quanto tempo bisogna accedere di nuovo?
applications-max-age-hint = Per esempio 8h. Altrimenti basta un accesso precedente.

applications-part-access = Permessi
applications-scopes = Che cos’altro può chiedere?
applications-scopes-hint = Scope, uno per riga, per esempio storage.read:/observations.
applications-grant-code = Le persone vi accedono in un browser
applications-grant-code-hint = authorization_code
applications-grant-refresh = Rinnova i suoi token
applications-grant-refresh-hint = refresh_token
applications-grant-device = Le persone vi accedono con un codice che mostra
applications-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, per programmi senza browser
applications-grant-itself = Ottiene token per sé stessa
applications-grant-itself-hint = client_credentials
applications-grant-exchange = Scambia i token che altri le inviano
applications-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, nei limiti delle regole di accesso
applications-grant-password = Chiede lei stessa la password alle persone
applications-grant-password-hint = password: viene a conoscere le password. Solo per vecchi programmi che non sanno fare altrimenti.
applications-up-scoping = Un token scambiato può dare più diritti del precedente
applications-up-scoping-hint = Altrimenti il limite sono gli scope del token inviato.
applications-introspection = Può chiedere quanto vale un token
applications-introspection-hint = Per i servizi a cui altri inviano token (introspection).
applications-own-audience = Solo per i token destinati a lei
applications-own-audience-hint = Di tutti gli altri non viene a sapere nulla.
applications-rate = Quante richieste può fare al minuto?
applications-rate-hint = Vuoto: come tutte le altre qui.

applications-part-tokens = Token
applications-access-life = Quanto durano gli access token?
applications-access-life-hint = Per esempio 1h. Vuoto: come per tutte le altre qui.
applications-refresh-life = Per quanto tempo mantiene l’accesso?
applications-refresh-life-hint = È la durata dei refresh token, per esempio 30d. Vuoto: come per tutte le altre qui.
applications-id-life = Quanto durano gli ID token?
applications-id-life-hint = Per esempio 10m. Vuoto: come per tutte le altre qui.
applications-device-life = Per quanto tempo vale il codice mostrato da un dispositivo?
applications-device-life-hint = Per esempio 10m. Vuoto: come per tutte le altre qui.
applications-reuse = Mantiene lo stesso refresh token
applications-reuse-hint = Altrimenti ne riceve ogni volta uno nuovo, così un furto si nota.
applications-clear = I nuovi access token annullano i precedenti
applications-clear-hint = Appena li rinnova.
applications-at-jwt = Gli access token seguono il formato della RFC 9068
applications-at-jwt-hint = Il loro tipo è at+jwt e indicano sempre a chi sono destinati.
applications-auth-time = Gli ID token indicano sempre l’ora dell’accesso
applications-auth-time-hint = Nel claim auth_time.
applications-alg = Con che cosa si firmano gli ID token?
applications-alg-hint = RS256 è compreso da tutte le applicazioni.
applications-alg-rs = RS256
applications-alg-es = ES256
applications-alg-ps = PS256

applications-part-proof = Come dimostra la sua identità
applications-method = Con che cosa?
applications-method-hint = La documentazione dell’applicazione parla di token endpoint authentication.
applications-method-basic = Un segreto
applications-method-secret-jwt = Una firma con il suo segreto (client_secret_jwt)
applications-method-key = Una firma con la sua chiave (private_key_jwt)
applications-method-none = Niente: non può custodire un segreto (none)
applications-keys = Le sue chiavi pubbliche
applications-keys-hint = Servono per firmare con la propria chiave: PEM, o un JSON Web Key Set.
applications-pushes = Deve inviare le richieste in anticipo
applications-pushes-hint = Invia qui da sé ogni richiesta di accesso, così nessuno può modificarla nel browser (PAR).
applications-signs = Deve firmare le richieste
applications-signs-hint = Le richieste di accesso valgono solo se firmate con una delle sue chiavi (JAR).
applications-dpop = I suoi token valgono solo con la sua chiave
applications-dpop-hint = Firma una prova per ogni richiesta (DPoP). I servizi che accettano i suoi token devono verificarla.
applications-mtls = I suoi token valgono solo con il suo certificato
applications-mtls-hint = Presenta lo stesso certificato ovunque usi un token. I servizi che accettano i suoi token devono verificarlo.
applications-keys-at = Oppure l’indirizzo a cui le pubblica
applications-keys-at-hint = Inizia con https://.

applications-users =
    { $count ->
        [0] Non la usa nessuno.
        [one] La usa una persona.
       *[other] La usano { $count } persone.
    }
applications-users-many = La usano più di { $count } persone.
applications-suspend = Sospendi
applications-suspend-title = Sospendere { $name }?
applications-suspend-words = Nessuno potrà usarla fino alla riattivazione. Poi si potrà riprendere da dove si era rimasti.
applications-suspended-now = { $name }: applicazione sospesa.
applications-resume = Riattiva
applications-resumed = { $name }: applicazione riattivata.
applications-end-tokens = Revoca tutti gli accessi
applications-end-tokens-title = Revocare tutti gli accessi attuali di { $name }?
applications-end-tokens-words = Bisognerà accedervi di nuovo, e fino ad allora i programmi che lavorano per le persone si fermano. Non viene eliminato nulla.
applications-tokens-ended = Tutti gli accessi di { $name } sono stati revocati.
applications-delete = Elimina l’applicazione
applications-delete-title = Eliminare { $name }?
applications-delete-words = Nessuno potrà più accedervi. Il suo ID, il suo segreto e le sue impostazioni vanno persi definitivamente. Per fermarla per un po’, la sospenda.
applications-deleted = { $name }: applicazione eliminata.
applications-secret-new = Nuovo segreto
applications-secret-title = Un nuovo segreto per { $name }?
applications-secret-words = Quello vecchio smette subito di funzionare: nessuno potrà accedervi finché quello nuovo non sarà nelle impostazioni dell’applicazione.
applications-secret-submit = Crea un nuovo segreto
applications-secret-of = Il nuovo segreto di { $name }
applications-leaked = Forse qualcun altro conosce quello vecchio
applications-leaked-hint = In questo caso vengono revocati anche tutti gli accessi ottenuti con esso.
applications-no-secret = Questa applicazione non usa un segreto.
applications-owner-added = { $name } ora gestisce l’applicazione.
applications-owner-removed = Questa persona non gestisce più l’applicazione.
applications-owner-unknown = Nessuno ha il nome utente o l’indirizzo e-mail “{ $text }”.
applications-owners-many = Un’applicazione può avere al massimo { $count } responsabili. Ne rimuova prima uno.
applications-owner-has-many = Questa persona ha { $count } applicazioni, il massimo possibile.
applications-owners-early = Le applicazioni potranno avere responsabili al termine dell’aggiornamento del cluster.

application-page-suspended = Sospesa dal giorno { $day }. Nessuno può usarla.
application-page-used = ultimo uso: { $day }
application-page-never = mai usata
application-page-registered = Un membro l’ha registrata per sé.
application-page-ends = Sparirà il giorno { $day } se nessuno la usa prima.
application-page-try = Prova
application-page-access = Che cosa può fare, come lo leggono le persone
application-page-approved = È consentita per tutti: non si chiede il consenso a nessuno.
application-page-configuration = Per le sue impostazioni
application-page-secret = creato il giorno { $day }
application-page-lacks-secret = Non ha ancora un segreto, e senza non può far accedere nessuno.
application-page-addresses = Indirizzi di ritorno
application-page-owners = Responsabili
application-page-owners-hint = I responsabili ne modificano da soli le impostazioni, in “Le Sue applicazioni”.
application-page-remove-owner = Rimuovi { $name }
application-page-add-owner = Nome utente o indirizzo e-mail
application-page-add-owner-submit = Aggiungi
application-page-stop = Fermala
applications-saml = Sito web con SAML
applications-saml-new = Aggiungi un’applicazione SAML
applications-saml-ours = I nostri metadati, per l’applicazione
applications-saml-entity = Il suo ID entità
applications-saml-made = L’applicazione è stata aggiunta. Ora le servono i nostri metadati.
applications-saml-metadata = I suoi metadati
applications-saml-metadata-hint = Incollare l’XML offerto dall’applicazione. Sostituisce gli indirizzi e i certificati noti finora.
applications-saml-name = Riconosce le persone tramite
applications-saml-name-hint = Il NameID nelle asserzioni. Sceglierne uno solo se l’applicazione lo richiede.
applications-saml-asked = Ciò che richiede
applications-saml-persistent = Un ID che non cambia mai
applications-saml-transient = Un nuovo ID a ogni sessione
applications-saml-email = L’indirizzo e-mail verificato
applications-saml-username = Il nome utente
applications-saml-attributes = Attributi
applications-saml-attributes-hint = Uno per riga, con il suo claim, ad esempio memberOf=groups. Vuoto: uid, mail, displayName, givenName, sn e isMemberOf.
applications-saml-encrypt = Cifra le asserzioni
applications-saml-encrypt-hint = Così può leggerle solo l’applicazione, non il browser che le trasporta.
application-page-owner-blocked = Questa persona non può ottenere token, quindi l’applicazione non riceve gli scope scelti dai responsabili.
applications-owner-scope = Scope limitati dai responsabili
applications-owner-scope-hint = Separati da spazi. Li riceve per sé solo finché ogni responsabile è attivo e può averli.
applications-locked-fields = Campi che i responsabili non possono modificare
applications-locked-fields-hint = Uno per riga. Togliendo una riga si sblocca quel campo.
