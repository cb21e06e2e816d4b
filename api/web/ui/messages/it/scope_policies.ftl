# Who gets which scope, as sentences: rules, scopes, token exchange, and why somebody gets a scope.
rules-of-access-title = Chi può usare che cosa
rules-of-access-pages = Regole di accesso
rules-of-access-tab-rules = Regole
rules-of-access-tab-scopes = Scope
rules-of-access-tab-exchange = Scambio di token
rules-of-access-tab-why = Perché?
rules-of-access-intro = Senza una regola nessuno ottiene uno scope. Una regola per una persona prevale su quelle per i suoi gruppi, e queste su quelle per tutti. Se due regole per le stesse persone si contraddicono, prevale quella che vieta.
rules-of-access-add = Aggiungi una regola
rules-of-access-count =
    { $count ->
        [0] Nessuna regola contiene queste parole.
        [one] 1 regola
       *[other] { $number } regole
    }
rules-of-access-search = Persona, gruppo o scope
rules-of-access-none = Non c’è ancora nessuna regola: le applicazioni vengono a sapere chi è la persona, e nient’altro.
rules-of-access-file = regole-accesso

# What a rule says. $what are scopes.
rules-of-access-all-may = Tutti possono usare { $what }.
rules-of-access-all-may-any = Tutti possono usare tutti gli scope.
rules-of-access-all-not = Nessuno può usare { $what }.
rules-of-access-all-not-any = Nessuno può usare alcuno scope.
rules-of-access-group-may = I membri di { $name } possono usare { $what }.
rules-of-access-group-may-any = I membri di { $name } possono usare tutti gli scope.
rules-of-access-group-not = I membri di { $name } non possono usare { $what }.
rules-of-access-group-not-any = I membri di { $name } non possono usare alcuno scope.
rules-of-access-person-may = { $name } può usare { $what }.
rules-of-access-person-may-any = { $name } può usare tutti gli scope.
rules-of-access-person-not = { $name } non può usare { $what }.
rules-of-access-person-not-any = { $name } non può usare alcuno scope.
rules-of-access-gone-group = un gruppo eliminato
rules-of-access-or = { $items } o { $last }
rules-of-access-below = { $scope } sotto { $path }
rules-of-access-any-path = { $scope } con qualsiasi percorso
rules-of-access-like = gli scope conformi a { $pattern }
rules-of-access-more-scopes = altri { $number }

# The page about a rule, and its form.
rules-of-access-back = Tutte le regole
rules-of-access-changed-on = Ultima modifica: { $day }
rules-of-access-new-title = Che cosa deve dire la regola?
rules-of-access-rule = Consente o vieta?
rules-of-access-rule-permit = Consente
rules-of-access-rule-deny = Vieta
rules-of-access-rule-deny-hint = Prevale su una regola che consente la stessa cosa alle stesse persone.
rules-of-access-for = Per chi?
rules-of-access-for-everybody = Tutti
rules-of-access-for-group = I membri di un gruppo
rules-of-access-for-person = Una persona
rules-of-access-whom = Quale gruppo o persona?
rules-of-access-whom-hint = Il nome completo di un gruppo, per esempio array/pulsars, oppure un nome utente o un indirizzo e-mail. Vuoto per tutti.
rules-of-access-scopes = Quali scope?
rules-of-access-scopes-hint = Uno per riga. Vuoto: tutti.
rules-of-access-matching = Come vanno intesi?
rules-of-access-matching-equal = Esattamente come scritti
rules-of-access-matching-path = Con tutto ciò che sta sotto
rules-of-access-matching-path-hint = storage.read:/data vale anche per /data/raw.
rules-of-access-matching-pattern = Come modelli
rules-of-access-matching-pattern-hint = Espressioni regolari che corrispondono all’intero scope.
rules-of-access-note = Nota
rules-of-access-note-hint = Per chi gestisce queste regole: perché esiste.
rules-of-access-save = Salva la regola
rules-of-access-delete = Elimina la regola
rules-of-access-mean = Chi o che cosa intende con “{ $text }”?
rules-of-access-no-group = Questo gruppo non esiste.
rules-of-access-no-person = Questa persona non esiste.
rules-of-access-no-application = Nessuna applicazione trovata per “{ $text }”. Scriva invece il suo ID.
rules-of-access-nobody-named = Indichi il gruppo o la persona.
rules-of-access-both = Ha scelto tutti e ha indicato qualcuno. Lasci vuoto questo campo, oppure scelga chi intende.
rules-of-access-choose = Faccia una scelta.
rules-of-access-bad-scope = “{ $scope }” non può essere uno scope.
rules-of-access-bad-path = “{ $scope }” ha bisogno di un percorso, come in storage.read:/data.
rules-of-access-bad-pattern = “{ $scope }” non è un modello, oppure è troppo grande.
rules-of-access-scopes-needed = Indichi gli scope: solo “esattamente come scritti” può valere per tutti.
rules-of-access-too-many-scopes = Gli scope sono troppi per una sola regola.
rules-of-access-bad-note = La nota è troppo lunga, o contiene caratteri invisibili.
rules-of-access-same = Un’altra regola dice la stessa cosa.
rules-of-access-too-many = È stato raggiunto il numero massimo di regole, o di modelli al loro interno. Ne elimini prima una.
rules-of-access-clash = Nel frattempo qualcun altro ha modificato questa regola. Ora dice: “{ $rule }” Salvi di nuovo per sostituirla.
rules-of-access-done = Questa regola vale da ora: { $rule }
rules-of-access-done-deleted = Regola eliminata: { $rule }
rules-of-access-gone = Era già stata eliminata.

# Before a rule is deleted.
rules-of-access-delete-title = Eliminare questa regola?
rules-of-access-loses =
    { $count ->
        [one] { $number } persona non potrà più usarlo, a meno che un’altra regola lo consenta.
       *[other] { $number } persone non potranno più usarlo, a meno che un’altra regola lo consenta.
    }
rules-of-access-gains =
    { $count ->
        [one] { $number } persona potrà allora usarlo, se un’altra regola lo consente.
       *[other] { $number } persone potranno allora usarlo, se un’altra regola lo consente.
    }
rules-of-access-more-than = Più di { $number }
rules-of-access-last = Non resterà alcuna regola che consenta qualcosa: le applicazioni verranno a sapere chi è la persona, e nient’altro.

# Scopes.
rules-of-access-scopes-title = Che cosa possono chiedere le applicazioni
rules-of-access-scopes-intro = Le persone leggono queste parole quando un’applicazione chiede lo scope.
rules-of-access-scopes-add = Aggiungi uno scope
rules-of-access-scopes-count =
    { $count ->
        [0] Nessuno scope contiene queste parole.
        [one] 1 scope
       *[other] { $number } scope
    }
rules-of-access-scopes-search = Nome o descrizione di uno scope
rules-of-access-scopes-file = scope
rules-of-access-scope-restricted = Solo gli amministratori lo danno alle applicazioni.
rules-of-access-scope-default = Le nuove applicazioni lo hanno.
rules-of-access-scope-path = È seguito da un percorso.
rules-of-access-scope-plain = Le applicazioni lo hanno quando qualcuno lo dà loro.
rules-of-access-scope-back = Tutti gli scope
rules-of-access-scope-new-title = Che cosa devono poter chiedere le applicazioni?
rules-of-access-scope-value = Come si chiama lo scope?
rules-of-access-scope-value-hint = Come lo chiedono le applicazioni, per esempio beam.control.
rules-of-access-scope-words = Che cosa può farci un’applicazione?
rules-of-access-scope-words-hint = Le persone lo leggono quando un’applicazione lo chiede. Continua la frase “L’applicazione può”, per esempio: spostare il fascio.
rules-of-access-scope-save = Salva lo scope
rules-of-access-scope-delete = Elimina lo scope
rules-of-access-scope-usual = Torna al testo abituale
rules-of-access-scope-delete-title = Eliminare { $scope }?
rules-of-access-scope-delete-words = Nessuno potrà più darlo alle applicazioni. Quelle che lo hanno lo mantengono, e le persone leggono il suo nome al posto del Suo testo.
rules-of-access-scope-bad-value = Uno scope è fatto di lettere, cifre e segni, senza spazi.
rules-of-access-scope-power = Gli scope che iniziano così danno potere sugli account. Scelga un altro nome.
rules-of-access-scope-taken = Questo scope esiste già.
rules-of-access-scope-bad-path = Tolga il percorso: scriva solo ciò che lo precede.
rules-of-access-scope-openid = Senza openid nessuno potrebbe accedere: resta aperto a tutte le applicazioni.
rules-of-access-scope-bad-words = Questo testo è troppo lungo, o contiene caratteri invisibili.
rules-of-access-scope-either = Le nuove applicazioni non possono avere ciò che danno solo gli amministratori.
rules-of-access-scope-too-many = È stato raggiunto il numero massimo di scope. Ne elimini prima uno.
rules-of-access-scope-done = Salvato: { $scope }
rules-of-access-scope-done-deleted = Eliminato: { $scope }

# Token exchange.
rules-of-access-exchange-title = Chi può scambiare token
rules-of-access-exchange-intro = Un servizio che riceve un token può scambiarlo con uno proprio, e continuare così a lavorare per la stessa persona. Senza una regola nessuno può farlo. Prevale la regola che indica con più precisione le due applicazioni; a parità, quella che vieta.
rules-of-access-exchange-all-may = Tutte le applicazioni possono scambiare i token di { $from }.
rules-of-access-exchange-all-not = Nessuna applicazione può scambiare i token di { $from }.
rules-of-access-exchange-one-may = { $to } può scambiare i token di { $from }.
rules-of-access-exchange-one-not = { $to } non può scambiare i token di { $from }.
rules-of-access-exchange-with-may = Le applicazioni con { $to } possono scambiare i token di { $from }.
rules-of-access-exchange-with-not = Le applicazioni con { $to } non possono scambiare i token di { $from }.
rules-of-access-exchange-any = qualsiasi applicazione
rules-of-access-exchange-with = applicazioni con { $scope }
rules-of-access-exchange-only = Solo per { $what }.
rules-of-access-exchange-but = Non per { $what }.
rules-of-access-exchange-nothing = Per nessuno scope.
rules-of-access-exchange-search = Applicazione o scope
rules-of-access-exchange-none = Non c’è ancora nessuna regola, quindi non si scambia alcun token.
rules-of-access-exchange-new-title = Chi può scambiare i token di chi?
rules-of-access-exchange-to = Quale applicazione fa lo scambio?
rules-of-access-exchange-to-hint = Quella che riceve i token: il suo ID o il suo nome. Vuoto: qualsiasi.
rules-of-access-exchange-from = I token di quale applicazione?
rules-of-access-exchange-from-hint = Quella che le persone usano: il suo ID o il suo nome. Vuoto: qualsiasi.
rules-of-access-exchange-denied = Una regola che vieta riguarda tutti gli scope: lasci vuoto questo campo.
rules-of-access-exchange-delete-may = Da quel momento non otterrà più token in cambio, a meno che un’altra regola lo consenta. Quelli che ha restano validi.
rules-of-access-exchange-delete-not = Da quel momento i token si potranno scambiare, se un’altra regola lo consente.

# Why somebody gets a scope.
rules-of-access-why-title = Perché qualcuno otterrebbe uno scope?
rules-of-access-why-person = Chi?
rules-of-access-why-person-hint = Un nome utente o un indirizzo e-mail. Vuoto: l’applicazione chiede per sé stessa.
rules-of-access-why-application = In quale applicazione?
rules-of-access-why-application-hint = Il suo ID o il suo nome.
rules-of-access-why-which = Indichi l’applicazione.
rules-of-access-why-scopes = Quali scope?
rules-of-access-why-scopes-hint = Separati da spazi. Vuoto: ciò che l’applicazione ottiene senza indicarne.
rules-of-access-why-submit = Mostra perché
rules-of-access-why-all = { $name } ottiene tutto questo.
rules-of-access-why-some = { $name } ne ottiene una parte.
rules-of-access-why-nothing = { $name } non ottiene nulla di questo.
rules-of-access-why-no-token = { $name } non ottiene alcun token.
rules-of-access-why-yes-rule = { $scope }: sì. { $rule }
rules-of-access-why-no-rule = { $scope }: no. { $rule }
rules-of-access-why-owner = L’applicazione non ha proprietari, oppure uno di loro non è attivo.
rules-of-access-why-owners-scope = { $scope }: no. L’applicazione non ha proprietari, oppure uno di loro non è attivo.
rules-of-access-why-unruled = { $scope }: no. Nessuna regola lo consente.
rules-of-access-why-openid = { $scope }: sì. Lo ottengono tutti.
rules-of-access-why-itself = { $scope }: sì. L’applicazione lo ha.
rules-of-access-why-role = { $scope }: no. Dà potere sull’organizzazione e richiede un ruolo che { $name } non ha.
rules-of-access-why-not-held = { $scope }: no. L’applicazione non può chiederlo, e se lo fa non ottiene nulla.
rules-of-access-why-not-member = { $scope }: no. È riservato ai membri di quel gruppo, e se l’applicazione lo chiede non ottiene nulla.
rules-of-access-why-malformed = { $scope }: no. Uno scope non si scrive così, e se l’applicazione lo chiede non ottiene nulla.
rules-of-access-why-suspended-application = L’applicazione è sospesa.
rules-of-access-why-no-people = Nessuno può accedere a questa applicazione.
rules-of-access-why-not-itself = Questa applicazione non può chiedere per sé stessa.
rules-of-access-why-suspended = L’account è sospeso.
rules-of-access-why-ended = L’account è scaduto.
rules-of-access-why-password = Prima va scelta una nuova password.
rules-of-access-why-unsigned = Prima vanno firmate le regole d’uso.
rules-of-access-why-factor = La persona deve prima accedere con un secondo fattore.
rules-of-access-why-profile = Prima va completato il profilo.
rules-of-access-why-too-large = Il token sarebbe troppo grande: chieda meno scope.
rules-of-access-block-parents = Vieta anche le cartelle superiori
rules-of-access-block-parents-hint = Altrimenti storage.read:/ apre anche una cartella /secret vietata.
rules-of-access-block-parents-unfit = Vale solo per una regola che vieta una cartella con tutto ciò che sta sotto.
rules-of-access-parents-blocked = Sono vietate anche le cartelle superiori.
rules-of-access-attribute = Solo con questo attributo
rules-of-access-attribute-hint = Un nome e un valore, come site=cern.
rules-of-access-only-with = Solo con l’attributo { $attribute }.
