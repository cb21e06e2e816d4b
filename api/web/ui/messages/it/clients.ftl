# Client administration.
clients-add = Aggiungi un’applicazione
clients-search = Nome, ID client o URL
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
clients-only-registered = Autoregistrate
clients-only-approved = Senza pagina di consenso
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
clients-where = Host
clients-used = Ultimo uso
clients-never = Mai
clients-suspended = Sospesa
clients-approved = Senza pagina di consenso
clients-website = Applicazione web
clients-page = Applicazione a pagina singola
clients-program = Applicazione nativa
clients-service = Servizio

clients-new = Nuova applicazione
clients-learns = Dati dell’utente che riceve
clients-learns-name = Nome completo e nome utente
clients-learns-name-groups = Nome completo, nome utente e gruppi
clients-learns-email = Indirizzo email
clients-learns-groups = Gruppi
clients-defaults = Chiede il consenso · richiede PKCE · mantiene l’accesso per { $duration }
clients-create = Crea l’applicazione
clients-create-hint = Seguono le credenziali e le impostazioni da incollare.
clients-created-title = Applicazione creata
clients-created = L’applicazione { $name } è pronta
clients-created-before = Questa applicazione è già stata creata e il suo segreto è stato mostrato allora. Se è andato perso, ne crei uno nuovo.

clients-save = Salva modifiche
clients-saved = Salvato.
clients-usual = Predefinito
clients-wrong-span = Scriva una durata come 30m, 1h o 7d.
clients-wrong-number = Scriva un numero intero.
clients-all-users = Salta la pagina di consenso
clients-all-users-hint = Solo per applicazioni fidate. Le applicazioni native chiedono sempre.
clients-factor = Richiedi l’autenticazione a più fattori
clients-factor-hint = Gli utenti senza secondo fattore lo aggiungono all’accesso. I token emessi senza non vengono rinnovati.
clients-role-audiences = Riceve i ruoli di altri client
clients-role-audiences-hint = Un token destinato a una di queste applicazioni contiene i ruoli che l’utente vi ha. Inserire * per tutte le applicazioni.
clients-stays = Consenti l’accesso offline
clients-stays-hint = Riceve un refresh token (offline_access).
clients-policy = URL dell’informativa sulla privacy
clients-policy-hint = Collegato dalla pagina di consenso.
clients-terms = URL dei termini di servizio
clients-signed-out = URI di reindirizzamento dopo l’uscita
clients-signed-out-hint = Dove possono tornare gli utenti dopo l’uscita. Uno per riga.
clients-told = URL di logout back-channel
clients-told-hint = Qui l’applicazione viene avvisata quando un utente esce.
clients-max-age = Età massima dell’autenticazione
clients-max-age-hint = Per esempio 8h. Altrimenti basta un accesso precedente.

clients-part-access = Scope e tipi di grant
clients-scopes = Scope aggiuntivi
clients-scopes-hint = Scope, uno per riga, per esempio storage.read:/observations.
clients-grant-code = Grant con codice di autorizzazione
clients-grant-code-hint = Gli utenti accedono con un browser.
clients-grant-refresh = Grant con refresh token
clients-grant-refresh-hint = L’applicazione rinnova i suoi token.
clients-grant-device = Grant con codice dispositivo
clients-grant-device-hint = Per programmi senza browser.
clients-grant-itself = Grant con credenziali client
clients-grant-itself-hint = L’applicazione ottiene token per sé.
clients-grant-exchange = Scambio di token
clients-grant-exchange-hint = Nei limiti delle policy di scambio.
clients-grant-password = Grant con password
clients-grant-password-hint = password: viene a conoscere le password. Solo per vecchi programmi che non sanno fare altrimenti.
clients-up-scoping = Consenti più scope in uno scambio
clients-up-scoping-hint = Altrimenti il limite sono gli scope del token inviato.
clients-introspection = Consenti l’introspezione dei token
clients-introspection-hint = Per i servizi a cui altri inviano token (introspection).
clients-own-audience = Ispeziona solo i token della propria audience
clients-own-audience-hint = Di tutti gli altri non viene a sapere nulla.
clients-staleness = Età massima dei dati per l’ispezione e le decisioni
clients-staleness-hint = Per le applicazioni di una sede remota, ad esempio 30s e al massimo 5m. Un token revocato può essere accettato per questa durata. Se il campo è vuoto, i dati sono sempre aggiornati.
clients-rate = Richieste al minuto
clients-rate-hint = Lasciare vuoto per il valore predefinito.

clients-part-tokens = Impostazioni dei token
clients-access-life = Durata degli access token
clients-refresh-life = Durata dei refresh token
clients-id-life = Durata degli ID token
clients-device-life = Durata dei codici dispositivo
clients-reuse = Riutilizza i refresh token
clients-reuse-hint = Altrimenti ne riceve ogni volta uno nuovo, così un furto si nota.
clients-clear = Revoca gli access token precedenti al rinnovo
clients-clear-hint = Appena li rinnova.
clients-at-jwt = Gli access token seguono il formato della RFC 9068
clients-at-jwt-hint = Il loro tipo è at+jwt e indicano sempre a chi sono destinati.
clients-auth-time = Includi sempre l’ora di accesso negli ID token
clients-auth-time-hint = Nel claim auth_time.
clients-alg = Algoritmo di firma degli ID token
clients-alg-hint = RS256 è compreso da tutte le applicazioni.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = Autenticazione del client
clients-method = Metodo di autenticazione
clients-method-hint = La documentazione dell’applicazione parla di token endpoint authentication.
clients-method-basic = Segreto client
clients-method-secret-jwt = Una firma con il suo segreto (client_secret_jwt)
clients-method-key = Una firma con la sua chiave (private_key_jwt)
clients-method-none = Nessuno (client pubblico)
clients-keys = Chiavi pubbliche
clients-keys-hint = Servono per firmare con la propria chiave: PEM, o un JSON Web Key Set.
clients-pushes = Richiedi richieste di autorizzazione push
clients-pushes-hint = Invia qui da sé ogni richiesta di accesso, così nessuno può modificarla nel browser (PAR).
clients-signs = Richiedi oggetti di richiesta firmati
clients-signs-hint = Le richieste di accesso valgono solo se firmate con una delle sue chiavi (JAR).
clients-dpop = Vincola i token a una chiave (DPoP)
clients-dpop-hint = Firma una prova per ogni richiesta (DPoP). I servizi che accettano i suoi token devono verificarla.
clients-mtls = Vincola i token a un certificato (mTLS)
clients-mtls-hint = Presenta lo stesso certificato ovunque usi un token. I servizi che accettano i suoi token devono verificarlo.
clients-keys-at = URL JWKS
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
clients-suspend-text = Blocca accessi e token fino alla riattivazione.
clients-suspended-now = { $name }: applicazione sospesa.
clients-resume = Riattiva
clients-resumed = { $name }: applicazione riattivata.
clients-end-tokens = Revoca tutti i token
clients-end-tokens-title = Revocare tutti i token di { $name }?
clients-end-tokens-text = Gli utenti devono accedere di nuovo e fino ad allora i loro job si fermano.
clients-tokens-ended = Tutti i token di { $name } sono revocati.
clients-delete = Elimina applicazione
clients-delete-title = Eliminare { $name }?
clients-delete-text = Rimuove impostazioni, segreti, ruoli, claim e policy. L’operazione è irreversibile.
clients-deleted = { $name }: applicazione eliminata.
clients-secret-new = Nuovo segreto
clients-secret-title = Un nuovo segreto per { $name }?
clients-secret-text = Quando il vecchio segreto non vale più, gli accessi falliscono finché l’applicazione non ha quello nuovo.
clients-secret-submit = Genera segreto
clients-secret-of = Il nuovo segreto di { $name }
clients-leaked = Il vecchio segreto potrebbe essere compromesso
clients-leaked-hint = Lo revoca subito, insieme a tutti i token dell’applicazione.
clients-no-secret = Questa applicazione non usa un segreto.
clients-owner-added = { $name } è ora proprietario.
clients-owner-removed = Il proprietario è stato rimosso.
clients-owner-unknown = Nessun utente ha il nome utente o l’indirizzo email “{ $text }”.
clients-owners-many = Un’applicazione può avere al massimo { $count } responsabili. Ne rimuova prima uno.
clients-owner-has-many = Questa persona ha { $count } applicazioni, il massimo possibile.
clients-owners-early = Le applicazioni potranno avere responsabili al termine dell’aggiornamento del cluster.

client-page-page-suspended = Sospesa dal giorno { $day }. Nessuno può usarla.
client-page-page-used = Ultimo utilizzo il { $day }.
client-page-page-never = Nessun utilizzo ancora registrato.
client-page-page-registered = È stata registrata dinamicamente.
client-page-page-ends = Sparirà il giorno { $day } se nessuno la usa prima.
client-page-page-access = Permessi come li vedono gli utenti
client-page-page-approved = Agli utenti non viene chiesto il consenso.
client-page-page-lacks-secret = Non ha ancora un segreto, e senza non può far accedere nessuno.
client-page-page-owners = Proprietari
client-page-page-owners-hint = I proprietari possono modificarne le impostazioni dal proprio account.
client-page-page-remove-owner = Rimuovi { $name }
client-page-page-add-owner = Nuovo proprietario
client-page-page-add-owner-submit = Aggiungi
client-page-page-stop = Zona di pericolo
clients-saml = Applicazione SAML
clients-saml-new = Aggiungi un’applicazione SAML
clients-saml-ours = Metadati dell’identity provider
clients-saml-entity = Entity ID del service provider
clients-saml-created = L’applicazione è stata aggiunta. Ora le servono i nostri metadati.
clients-saml-metadata = Metadati del service provider
clients-saml-metadata-new-hint = Se l’applicazione non ha un URL dei metadati, incolla qui il suo XML dei metadati.
clients-saml-metadata-hint = Incollare l’XML offerto dall’applicazione. Sostituisce gli indirizzi e i certificati noti finora. Se il campo resta vuoto, un’applicazione esistente mantiene i suoi metadati.
clients-saml-name = Formato del NameID
clients-saml-name-hint = Il NameID nelle asserzioni. Sceglierne uno solo se l’applicazione lo richiede.
clients-saml-asked = Come richiesto
clients-saml-persistent = Persistente
clients-saml-transient = Transitorio
clients-saml-email = Indirizzo email verificato
clients-saml-username = Nome utente
clients-saml-attributes = Attributi
clients-saml-attributes-hint = Uno per riga, con il suo claim, ad esempio memberOf=groups. Vuoto: uid, mail, displayName, givenName, sn, isMemberOf, eduPersonEntitlement e eduPersonAssurance.
clients-saml-encrypt = Cifra le asserzioni
clients-saml-encrypt-hint = Così può leggerle solo l’applicazione, non il browser che le trasporta.
clients-saml-minimum = Considera la richiesta di una password come un minimo
clients-saml-minimum-hint = Molte applicazioni chiedono per impostazione predefinita un accesso con password. Così sono ammessi anche gli utenti che hanno effettuato l’accesso in altro modo, ad esempio con una passkey.
client-page-page-owner-blocked = Questa persona non può ottenere token, quindi l’applicazione non riceve gli scope scelti dai responsabili.
clients-owner-scope = Scope limitati dai responsabili
clients-owner-scope-hint = Separati da spazi. Li riceve per sé solo finché ogni responsabile è attivo e può averli.
clients-locked-fields = Campi che i responsabili non possono modificare
clients-locked-fields-hint = Uno per riga. Togliendo una riga si sblocca quel campo.
clients-saml-metadata-url = URL dei metadati
clients-saml-metadata-url-hint = I metadati vengono scaricati da qui ogni ora e sostituiscono quelli incollati.
clients-saml-entity-hint = Questo campo e il successivo servono per le applicazioni senza metadati.
clients-saml-acs = URL dell’Assertion Consumer Service (ACS)
clients-saml-certificate = Certificato di firma (PEM)
clients-saml-sha256 = Impronta SHA-256
clients-saml-sha1 = Impronta SHA-1
clients-saml-certificate-expires = Il certificato SAML dell’applicazione scade il { $day }.
clients-saml-refresh-failed = Non è stato possibile aggiornare i metadati, quindi resta in uso l’ultima versione: { $reason }
clients-saml-unknown-claim = Un attributo non viene mai inviato perché non esiste un claim di nome { $claim }.
clients-saml-suggested-claim = Associ invece un claim come { $claim }.
clients-saml-missing-scope = Un attributo non viene mai inviato perché all’applicazione manca lo scope { $scope }.
clients-saml-custom-uris = Gli URI di reindirizzamento differiscono dai metadati e verranno sostituiti quando questi cambiano.
