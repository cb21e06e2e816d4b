# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-title = Chi può usare che cosa
policy-pages = Regole di accesso
policy-tab-rules = Regole
policy-tab-scopes = Scope
policy-tab-exchange = Scambio di token
policy-tab-explain = Perché?
policy-intro = Senza una regola nessuno ottiene uno scope. Una regola per una persona prevale su quelle per i suoi gruppi, e queste su quelle per tutti. Se due regole per le stesse persone si contraddicono, prevale quella che vieta.
policy-add = Aggiungi una regola
policy-count =
    { $count ->
        [0] Nessuna regola contiene queste parole.
        [one] 1 regola
       *[other] { $number } regole
    }
policy-search = Persona, gruppo o scope
policy-none = Non c’è ancora nessuna regola: le applicazioni vengono a sapere chi è la persona, e nient’altro.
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
policy-back = Tutte le regole
policy-changed-on = Ultima modifica: { $day }
policy-new-title = Che cosa deve dire la regola?
policy-rule = Consente o vieta?
policy-rule-permit = Consente
policy-rule-deny = Vieta
policy-rule-deny-hint = Prevale su una regola che consente la stessa cosa alle stesse persone.
policy-for = Per chi?
policy-for-all-users = Tutti
policy-for-group = I membri di un gruppo
policy-for-user = Una persona
policy-subject = Quale gruppo o persona?
policy-subject-hint = Il nome completo di un gruppo, per esempio array/pulsars, oppure un nome utente o un indirizzo e-mail. Vuoto per tutti.
policy-scopes = Quali scope?
policy-scopes-hint = Uno per riga. Vuoto: tutti.
policy-matching = Come vanno intesi?
policy-matching-equal = Esattamente come scritti
policy-matching-path = Con tutto ciò che sta sotto
policy-matching-path-hint = storage.read:/data vale anche per /data/raw.
policy-matching-pattern = Come modelli
policy-matching-pattern-hint = Espressioni regolari che corrispondono all’intero scope.
policy-note = Nota
policy-note-hint = Per chi gestisce queste regole: perché esiste.
policy-save = Salva la regola
policy-delete = Elimina la regola
policy-mean = Chi o che cosa intende con “{ $text }”?
policy-no-group = Questo gruppo non esiste.
policy-no-user = Questa persona non esiste.
policy-no-application = Nessuna applicazione trovata per “{ $text }”. Scriva invece il suo ID.
policy-no-subject = Indichi il gruppo o la persona.
policy-both = Ha scelto tutti e ha indicato qualcuno. Lasci vuoto questo campo, oppure scelga chi intende.
policy-choose = Faccia una scelta.
policy-bad-scope = “{ $scope }” non può essere uno scope.
policy-bad-path = “{ $scope }” ha bisogno di un percorso, come in storage.read:/data.
policy-bad-pattern = “{ $scope }” non è un modello, oppure è troppo grande.
policy-scopes-needed = Indichi gli scope: solo “esattamente come scritti” può valere per tutti.
policy-too-many-scopes = Gli scope sono troppi per una sola regola.
policy-bad-note = La nota è troppo lunga, o contiene caratteri invisibili.
policy-same = Un’altra regola dice la stessa cosa.
policy-too-many = È stato raggiunto il numero massimo di regole, o di modelli al loro interno. Ne elimini prima una.
policy-clash = Nel frattempo qualcun altro ha modificato questa regola. Ora dice: “{ $rule }” Salvi di nuovo per sostituirla.
policy-done = Questa regola vale da ora: { $rule }
policy-done-deleted = Regola eliminata: { $rule }
policy-gone = Era già stata eliminata.

# Confirmation before a scope policy is deleted.
policy-delete-title = Eliminare questa regola?
policy-loses =
    { $count ->
        [one] { $number } persona non potrà più usarlo, a meno che un’altra regola lo consenta.
       *[other] { $number } persone non potranno più usarlo, a meno che un’altra regola lo consenta.
    }
policy-gains =
    { $count ->
        [one] { $number } persona potrà allora usarlo, se un’altra regola lo consente.
       *[other] { $number } persone potranno allora usarlo, se un’altra regola lo consente.
    }
policy-more-than = Più di { $number }
policy-last = Non resterà alcuna regola che consenta qualcosa: le applicazioni verranno a sapere chi è la persona, e nient’altro.

# Scopes.
policy-scopes-title = Che cosa possono chiedere le applicazioni
policy-scopes-intro = Le persone leggono queste parole quando un’applicazione chiede lo scope.
policy-scopes-add = Aggiungi uno scope
policy-scopes-count =
    { $count ->
        [0] Nessuno scope contiene queste parole.
        [one] 1 scope
       *[other] { $number } scope
    }
policy-scopes-search = Nome o descrizione di uno scope
policy-scopes-file = scope
policy-scope-restricted = Solo gli amministratori lo danno alle applicazioni.
policy-scope-default = Le nuove applicazioni lo hanno.
policy-scope-path = È seguito da un percorso.
policy-scope-plain = Le applicazioni lo hanno quando qualcuno lo dà loro.
policy-scope-back = Tutti gli scope
policy-scope-new-title = Che cosa devono poter chiedere le applicazioni?
policy-scope-value = Come si chiama lo scope?
policy-scope-value-hint = Come lo chiedono le applicazioni, per esempio beam.control.
policy-scope-text = Che cosa può farci un’applicazione?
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
policy-exchange-title = Chi può scambiare token
policy-exchange-intro = Un servizio che riceve un token può scambiarlo con uno proprio, e continuare così a lavorare per la stessa persona. Senza una regola nessuno può farlo. Prevale la regola che indica con più precisione le due applicazioni; a parità, quella che vieta.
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
policy-exchange-none = Non c’è ancora nessuna regola, quindi non si scambia alcun token.
policy-exchange-new-title = Chi può scambiare i token di chi?
policy-exchange-to = Quale applicazione fa lo scambio?
policy-exchange-to-hint = Quella che riceve i token: il suo ID o il suo nome. Vuoto: qualsiasi.
policy-exchange-from = I token di quale applicazione?
policy-exchange-from-hint = Quella che le persone usano: il suo ID o il suo nome. Vuoto: qualsiasi.
policy-exchange-denied = Una regola che vieta riguarda tutti gli scope: lasci vuoto questo campo.
policy-exchange-delete-may = Da quel momento non otterrà più token in cambio, a meno che un’altra regola lo consenta. Quelli che ha restano validi.
policy-exchange-delete-not = Da quel momento i token si potranno scambiare, se un’altra regola lo consente.

# The page that explains why a user gets a scope.
policy-explain-title = Perché qualcuno otterrebbe uno scope?
policy-explain-user = Chi?
policy-explain-user-hint = Un nome utente o un indirizzo e-mail. Vuoto: l’applicazione chiede per sé stessa.
policy-explain-application = In quale applicazione?
policy-explain-application-hint = Il suo ID o il suo nome.
policy-explain-which = Indichi l’applicazione.
policy-explain-scopes = Quali scope?
policy-explain-scopes-hint = Separati da spazi. Vuoto: ciò che l’applicazione ottiene senza indicarne.
policy-explain-submit = Mostra perché
policy-explain-all = { $name } ottiene tutto questo.
policy-explain-some = { $name } ne ottiene una parte.
policy-explain-nothing = { $name } non ottiene nulla di questo.
policy-explain-no-token = { $name } non ottiene alcun token.
policy-explain-yes-rule = { $scope }: sì. { $rule }
policy-explain-no-rule = { $scope }: no. { $rule }
policy-explain-document = Il documento di metadati dell’applicazione non è valido, non esiste più o non è più consentito.
policy-explain-owner = L’applicazione non ha proprietari, oppure uno di loro non è attivo.
policy-explain-owners-scope = { $scope }: no. L’applicazione non ha proprietari, oppure uno di loro non è attivo.
policy-explain-unruled = { $scope }: no. Nessuna regola lo consente.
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
policy-explain-unsigned = Prima vanno firmate le regole d’uso.
policy-explain-factor = La persona deve prima accedere con un secondo fattore.
policy-explain-restricted = L’accesso al client è limitato e l’utente non ha nessuno dei gruppi o ruoli ammessi.
policy-explain-profile = Prima va completato il profilo.
policy-explain-too-large = Il token sarebbe troppo grande: chieda meno scope.
policy-explain-custom-claim = Non è possibile calcolare un claim personalizzato.
policy-block-parents = Vieta anche le cartelle superiori
policy-block-parents-hint = Altrimenti storage.read:/ apre anche una cartella /secret vietata.
policy-block-parents-unfit = Vale solo per una regola che vieta una cartella con tutto ciò che sta sotto.
policy-parents-blocked = Sono vietate anche le cartelle superiori.
policy-attribute = Solo con questo attributo
policy-attribute-hint = Un nome e un valore, come site=cern.
policy-only-with = Solo con l’attributo { $attribute }.
