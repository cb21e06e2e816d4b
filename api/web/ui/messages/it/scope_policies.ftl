# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-pages = Policy
policy-tab-rules = Policy degli scope
policy-tab-scopes = Scope
policy-tab-exchange = Scambio di token
policy-tab-explain = Verifica accesso
policy-intro = Senza una policy nessuno ottiene uno scope. Una policy per una persona prevale su quelle per i suoi gruppi, e queste su quelle per tutti. Se due policy per le stesse persone si contraddicono, prevale quella che vieta.
policy-add = Aggiungi una policy
policy-count =
    { $count ->
        [0] Nessuna policy contiene queste parole.
        [one] 1 policy
       *[other] { $number } policy
    }
policy-search = Utente, gruppo o scope
policy-none = Non c’è ancora nessuna policy: le applicazioni vengono a sapere chi è la persona, e nient’altro.
policy-file = regole-accesso

# Scope policy summaries. $what is a list of scopes.
policy-all-may = Tutti possono usare { $what }.
policy-all-may-any = Tutti possono usare tutti gli scope.
policy-all-not = Nessuno può usare { $what }.
policy-all-not-any = Nessuno può usare alcuno scope.
policy-group-may = I membri di { $name } possono usare { $what }.
policy-group-may-any = I membri di { $name } possono usare tutti gli scope.
policy-group-not = I membri di { $name } non possono usare { $what }.
policy-group-not-any = I membri di { $name } non possono usare alcuno scope.
policy-user-may = { $name } può usare { $what }.
policy-user-may-any = { $name } può usare tutti gli scope.
policy-user-not = { $name } non può usare { $what }.
policy-user-not-any = { $name } non può usare alcuno scope.
policy-gone-group = un gruppo eliminato
policy-or = { $items } o { $last }
policy-below = { $scope } sotto { $path }
policy-any-path = { $scope } con qualsiasi percorso
policy-like = gli scope conformi a { $pattern }
policy-more-scopes = altri { $number }

# The scope policy detail page and form.
policy-changed-on = Ultima modifica: { $day }
policy-new-title = Nuova policy degli scope
policy-rule = Effetto
policy-rule-permit = Consenti
policy-rule-deny = Nega
policy-rule-deny-hint = Prevale su una policy che consente la stessa cosa alle stesse persone.
policy-for = Si applica a
policy-for-all-users = Tutti gli utenti
policy-for-group = I membri di un gruppo
policy-for-user = Un utente
policy-scopes = Scope
policy-scopes-hint = Uno per riga, ad esempio storage.read:/data. Lasci vuoto per tutti gli scope.
policy-ambiguous-scopes = Una virgola o un punto e virgola segue un percorso e potrebbe farne parte. Scriva ogni scope su una riga a sé. Un percorso che li contiene si può aggiungere solo tramite l’API.
policy-matching = Corrispondenza
policy-matching-equal = Esattamente come scritti
policy-matching-path = Con tutto ciò che sta sotto
policy-matching-path-hint = storage.read:/data vale anche per /data/raw.
policy-matching-pattern = Come modelli
policy-matching-pattern-hint = Espressioni regolari che corrispondono all’intero scope.
policy-note = Nota
policy-note-hint = Per chi gestisce queste policy: perché esiste.
policy-save = Salva la policy
policy-delete = Elimina la policy
policy-no-group = Questo gruppo non esiste.
policy-no-user = Questa persona non esiste.
policy-no-application = Scelga un’applicazione tra i risultati per «{ $text }» o inserisca il suo ID client.
policy-no-subject = Indichi il gruppo o la persona.
policy-both = Non corrisponde alla scelta in «Si applica a». Lo rimuova o cambi la scelta.
policy-choose = Faccia una scelta.
policy-bad-scope = “{ $scope }” non può essere uno scope.
policy-bad-path = “{ $scope }” ha bisogno di un percorso, come in storage.read:/data.
policy-bad-pattern = “{ $scope }” non è un modello, oppure è troppo grande.
policy-scopes-needed = Indichi gli scope: solo “esattamente come scritti” può valere per tutti.
policy-too-many-scopes = Gli scope sono troppi per una sola policy.
policy-bad-note = La nota è troppo lunga, o contiene caratteri invisibili.
policy-same = Un’altra policy dice la stessa cosa.
policy-too-many = È stato raggiunto il numero massimo di policy, o di modelli al loro interno. Ne elimini prima una.
policy-clash = Nel frattempo qualcun altro ha modificato questa policy. Ora dice: “{ $rule }” Salvi di nuovo per sostituirla.
policy-done = Questa policy vale da ora: { $rule }
policy-done-deleted = Regola eliminata: { $rule }
policy-gone = Era già stata eliminata.

# Confirmation before a scope policy is deleted.
policy-delete-effect = Può cambiare gli accessi che le applicazioni otterranno d’ora in poi.
policy-delete-title = Eliminare questa policy?
policy-loses =
    { $count ->
        [one] { $number } persona non potrà più usarlo, a meno che un’altra policy lo consenta.
       *[other] { $number } persone non potranno più usarlo, a meno che un’altra policy lo consenta.
    }
policy-gains =
    { $count ->
        [one] { $number } persona potrà allora usarlo, se un’altra policy lo consente.
       *[other] { $number } persone potranno allora usarlo, se un’altra policy lo consente.
    }
policy-more-than = Più di { $number }
policy-last = Non resterà alcuna policy che consenta qualcosa: le applicazioni verranno a sapere chi è la persona, e nient’altro.

# Scopes.
policy-scopes-intro = Le persone leggono queste parole quando un’applicazione chiede lo scope.
policy-scopes-add = Aggiungi uno scope
policy-scopes-count =
    { $count ->
        [0] Nessuno scope contiene queste parole.
        [one] 1 scope
       *[other] { $number } scope
    }
policy-scopes-search = Nome o descrizione
policy-scopes-file = scope
policy-scope-restricted = Solo gli amministratori lo danno alle applicazioni.
policy-scope-default = Le nuove applicazioni lo hanno.
policy-scope-path = È seguito da un percorso.
policy-scope-plain = Le applicazioni lo hanno quando qualcuno lo dà loro.
policy-scope-new-title = Nuovo scope
policy-scope-value = Nome dello scope
policy-scope-value-hint = Come lo chiedono le applicazioni, per esempio beam.control.
policy-scope-text = Descrizione
policy-scope-text-hint = Le persone lo leggono quando un’applicazione lo chiede. Continua la frase “L’applicazione può”, per esempio: spostare il fascio.
policy-scope-save = Salva lo scope
policy-scope-delete = Elimina lo scope
policy-scope-usual = Torna al testo abituale
policy-scope-delete-title = Eliminare { $scope }?
policy-scope-delete-text = Nessuno potrà più darlo alle applicazioni. Quelle che lo hanno lo mantengono, e le persone leggono il suo nome al posto del Suo testo.
policy-scope-bad-value = Uno scope è fatto di lettere, cifre e segni, senza spazi.
policy-scope-power = Gli scope che iniziano così danno potere sugli account. Scelga un altro nome.
policy-scope-taken = Questo scope esiste già.
policy-scope-bad-path = Tolga il percorso: scriva solo ciò che lo precede.
policy-scope-openid = Senza openid nessuno potrebbe accedere: resta aperto a tutte le applicazioni.
policy-scope-bad-text = Questo testo è troppo lungo, o contiene caratteri invisibili.
policy-scope-either = Le nuove applicazioni non possono avere ciò che danno solo gli amministratori.
policy-scope-too-many = È stato raggiunto il numero massimo di scope. Ne elimini prima uno.
policy-scope-done = Salvato: { $scope }
policy-scope-done-deleted = Eliminato: { $scope }

# Token exchange policies.
policy-exchange-intro = Un servizio che riceve un token può scambiarlo con uno proprio, e continuare così a lavorare per la stessa persona. Senza una policy nessuno può farlo. Prevale la policy che indica con più precisione le due applicazioni; a parità, quella che vieta.
policy-exchange-all-may = Tutte le applicazioni possono scambiare i token di { $from }.
policy-exchange-all-not = Nessuna applicazione può scambiare i token di { $from }.
policy-exchange-one-may = { $to } può scambiare i token di { $from }.
policy-exchange-one-not = { $to } non può scambiare i token di { $from }.
policy-exchange-with-may = Le applicazioni con { $to } possono scambiare i token di { $from }.
policy-exchange-with-not = Le applicazioni con { $to } non possono scambiare i token di { $from }.
policy-exchange-any = qualsiasi applicazione
policy-exchange-with = applicazioni con { $scope }
policy-exchange-only = Solo per { $what }.
policy-exchange-but = Non per { $what }.
policy-exchange-nothing = Per nessuno scope.
policy-exchange-search = Applicazione o scope
policy-exchange-none = Non c’è ancora nessuna policy, quindi non si scambia alcun token.
policy-exchange-heading = Regola di scambio dei token
policy-exchange-new-title = Nuova policy di scambio di token
policy-exchange-to = Applicazione che scambia
policy-exchange-to-hint = Il servizio che riceve i token. Lasci vuoto per qualsiasi applicazione.
policy-exchange-from = Applicazione di origine
policy-exchange-from-hint = L’applicazione a cui accedono gli utenti. Lasci vuoto per qualsiasi applicazione.
policy-exchange-denied = Una policy che vieta riguarda tutti gli scope: lasci vuoto questo campo.
policy-exchange-delete-may = Da quel momento non otterrà più token in cambio, a meno che un’altra policy lo consenta. Quelli che ha restano validi.
policy-exchange-delete-not = Da quel momento i token si potranno scambiare, se un’altra policy lo consente.

# The page that explains why a user gets a scope.
policy-explain-user = Utente
policy-explain-user-hint = Lasci vuoto se l’applicazione chiede un token per sé.
policy-explain-application = Applicazione
policy-explain-which = Scelga un’applicazione.
policy-explain-scopes = Scope richiesti
policy-explain-scopes-hint = Separati da spazi. Vuoto: ciò che l’applicazione ottiene senza indicarne.
policy-explain-submit = Verifica
policy-explain-all = { $name } ottiene tutti gli scope richiesti.
policy-explain-some = { $name } ottiene una parte degli scope richiesti.
policy-explain-nothing = { $name } non ottiene nessuno degli scope richiesti.
policy-explain-no-token = { $name } non ottiene alcun token.
policy-explain-yes-rule = { $scope }: sì. { $rule }
policy-explain-no-rule = { $scope }: no. { $rule }
policy-explain-document = Il documento di metadati dell’applicazione non è valido, non esiste più o non è più consentito.
policy-explain-owner = L’applicazione non ha proprietari, oppure uno di loro non è attivo.
policy-explain-owners-scope = { $scope }: no. L’applicazione non ha proprietari, oppure uno di loro non è attivo.
policy-explain-unruled = { $scope }: no. Nessuna policy lo consente.
policy-explain-openid = { $scope }: sì. Lo ottengono tutti.
policy-explain-itself = { $scope }: sì. L’applicazione lo ha.
policy-explain-role = { $scope }: no. Dà potere sull’organizzazione e richiede un ruolo che { $name } non ha.
policy-explain-not-held = { $scope }: no. L’applicazione non può chiederlo, e se lo fa non ottiene nulla.
policy-explain-not-member = { $scope }: no. È riservato ai membri di quel gruppo, e se l’applicazione lo chiede non ottiene nulla.
policy-explain-malformed = { $scope }: no. Uno scope non si scrive così, e se l’applicazione lo chiede non ottiene nulla.
policy-explain-suspended-application = L’applicazione è sospesa.
policy-explain-no-users = Nessuno può accedere a questa applicazione.
policy-explain-not-itself = Questa applicazione non può chiedere per sé stessa.
policy-explain-suspended = L’account è sospeso.
policy-explain-ended = L’account è scaduto.
policy-explain-password = Prima va scelta una nuova password.
policy-explain-unsigned = Prima va accettata la politica di uso accettabile.
policy-explain-factor = La persona deve prima accedere con un secondo fattore.
policy-explain-restricted = L’accesso è limitato e mancano i gruppi o i ruoli richiesti.
policy-explain-profile = Prima va completato il profilo.
policy-explain-too-large = Il token sarebbe troppo grande: chieda meno scope.
policy-explain-custom-claim = Non è possibile calcolare un claim personalizzato.
policy-block-parents = Vieta anche le cartelle superiori
policy-block-parents-hint = Altrimenti storage.read:/ apre anche una cartella /secret vietata.
policy-block-parents-unfit = Vale solo per una policy che vieta una cartella con tutto ciò che sta sotto.
policy-parents-blocked = Sono vietate anche le cartelle superiori.
policy-attribute = Solo con questo attributo
policy-attribute-hint = Un nome e un valore, come site=cern.
policy-only-with = Solo con l’attributo { $attribute }.
policy-section-intro = Stabilisca che cosa possono fare utenti e applicazioni.
policy-all-roles = Tutti i ruoli delle applicazioni
policy-danger = Zona pericolosa
policy-cancel = Annulla
policy-group = Gruppo
policy-scope-clients = Applicazioni che lo hanno: { $list }.
referrers-kept = Usato da: { $list }.
policy-explain-intro = Mostra se un utente può usare un’applicazione, quali scope ottiene e perché. Non viene emesso alcun token.
policy-explain-admits-group = { $application } ammette i membri di { $name }.
policy-explain-admits-role = { $application } ammette gli utenti con il ruolo { $name }.
policy-explain-admits-none = { $application } non ammette ancora alcun gruppo o ruolo.
policy-explain-proxy = L’autenticazione tramite proxy respinge { $name }.
policy-explain-proxy-name = Una policy nega lo scope profile, che serve all’applicazione per il nome utente.
policy-explain-proxy-groups = I gruppi dell’utente non entrano in un header. Tolga lo scope groups dall’applicazione o l’utente da alcuni gruppi.
app-policies-rules = Testo delle policy
app-policies-affected =
    { $count ->
        [one] { $number } utente otterrebbe o perderebbe un accesso.
       *[other] { $number } utenti otterrebbero o perderebbero un accesso.
    }
app-policies-partial = Non è stato possibile verificare in tempo tutti gli utenti: potrebbero essere di più.
app-policies-active = Attiva
app-policies-open = Apri le policy
app-policies-none = Nessuna applicazione ha policy Cedar
app-policies-none-text = Scelga un’applicazione per partire da un esempio funzionante.
app-policies-empty = Questa applicazione non ha policy, quindi tutte le sue richieste di decisione sono negate.
app-policies-example = L’editor propone un esempio funzionante. Lo adatti: non vale finché non lo salva.
app-policies-names = Disponibile nelle policy
app-policies-line = Contenuto della riga: { $text }
app-policies-try = Prova una richiesta
app-policies-try-intro = Mostra la decisione che l’applicazione ottiene dalle policy salvate.
app-policies-action = Tipo di risorsa e azione
app-policies-resource = ID della risorsa
app-policies-properties = Proprietà della risorsa (JSON)
app-policies-context = Contesto (JSON)
app-policies-bad-json = Inserisca un oggetto JSON: { $reason }
app-policies-permitted = Consentito per { $name }
app-policies-denied = Negato per { $name }
app-policies-inactive = L’utente non può accedere.
app-policies-unfit = La richiesta non corrisponde allo schema.
app-policies-forbidden = Si applica una policy forbid.
app-policies-forbid-failed = Non è stato possibile valutare una policy forbid.
app-policies-not-permitted = Non si applica alcuna policy permit.
app-policies-forbidden-by = Vietato da { $name }.
app-policies-failed-policy = Non è stato possibile valutare { $name }. Forse manca una proprietà.
app-policies-by-role = Il ruolo { $name } lo consentirebbe.
app-policies-by-group = L’appartenenza a { $name } lo consentirebbe.
policy-numbered = Policy degli scope { $number }
policy-choose-user = Scelga un utente.
app-policies-roles = Ruoli
app-policies-start = Scrivi le policy per un’applicazione
policy-all-scopes = Tutti gli scope
policy-badge-restricted = Riservato
policy-badge-default = Predefinito
policy-badge-path = Con percorso
