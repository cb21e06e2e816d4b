# The group tree and the group detail page.
tree-title = Gruppi
tree-below-title = Sottogruppi di { $group }
tree-all = Tutti i gruppi
tree-new = Nuovo gruppo
tree-search = Cerca gruppi
tree-top-count =
    { $count ->
        [one] { $number } gruppo di primo livello
       *[other] { $number } gruppi di primo livello
    }
tree-count =
    { $count ->
        [0] Non ci sono ancora gruppi.
        [one] 1 gruppo
       *[other] { $number } gruppi
    }
tree-found =
    { $count ->
        [0] Nessun gruppo ha queste parole nel nome.
        [one] 1 gruppo ha queste parole nel nome.
       *[other] { $number } gruppi hanno queste parole nel nome.
    }
tree-group = Gruppo
tree-further = Sottogruppi
tree-below =
    { $count ->
        [one] 1 gruppo
       *[other] { $number } gruppi
    }
tree-below-one = sotto { $group }
tree-new-title = Nuovo gruppo
tree-new-submit = Crea il gruppo
tree-new-done = Il gruppo { $group } è stato creato. Ora può aggiungere persone.

tree-unknown = Non c’è un gruppo con questo nome che Lei possa scegliere.
tree-none-chosen = Nessuno

group-page-add = Aggiungi membri
group-page-search = Cerca membri
group-page-filter = Quali membri
group-page-all = Tutti
group-page-soon = In scadenza entro due mesi
group-page-members =
    { $count ->
        [0] In questo gruppo non c’è ancora nessuno.
        [one] 1 membro
       *[other] { $number } membri
    }
group-page-many =
    { $count ->
       *[other] Più di { $number } membri
    }
group-page-found =
    { $count ->
        [0] Nessun membro trovato.
        [one] 1 membro trovato.
       *[other] { $number } membri trovati.
    }
group-page-found-more = Non tutti i membri sono stati esaminati. Nella pagina successiva potrebbero essercene altri.
group-page-from = Dal
group-page-waiting =
    { $count ->
        [one] 1 persona vuole entrare
       *[other] { $number } persone vogliono entrare
    }
group-page-decide = Esamina le richieste

group-page-end-title = Imposta una scadenza…
group-page-end = Salva la scadenza
group-page-remove = Rimuovi da { $group }
group-page-no-users = Non ha selezionato nessuno, quindi non è cambiato nulla.
group-page-remove-title =
    { $count ->
        [one] Rimuovere 1 persona dal gruppo?
       *[other] Rimuovere { $number } persone dal gruppo?
    }
group-page-remove-below =
    { $count ->
        [0] Gli account restano. Le persone sono troppe per poter annullare in seguito.
        [one] La rimozione vale anche per 1 sottogruppo. Gli account restano. Le persone sono troppe per poter annullare in seguito.
       *[other] La rimozione vale anche per { $number } sottogruppi. Gli account restano. Le persone sono troppe per poter annullare in seguito.
    }
group-page-removed = { $name } non fa più parte di { $group }.
group-page-was-out = { $name } non faceva già più parte di { $group }.
group-page-ends = { $name } ha un nuovo ultimo giorno in { $group }.
group-page-was-ending = { $name } aveva già questo ultimo giorno in { $group }.
group-page-endless = { $name } resta in { $group } senza scadenza.
group-page-was-endless = { $name } non aveva una scadenza in { $group }.
group-page-added = { $name } fa ora parte di { $group }.
group-page-was-in = { $name } faceva già parte di { $group }.
group-page-back = È tutto come prima.
group-page-not-back =
    { $count ->
        [one] Non è stato possibile ripristinare l’appartenenza di una persona: nel frattempo qualcosa è cambiato.
       *[other] Non è stato possibile ripristinare l’appartenenza di { $number } persone: nel frattempo qualcosa è cambiato.
    }
group-page-not-gone = Nel frattempo { $name } ha lasciato il gruppo.
group-page-not-above = { $name } non fa ancora parte del gruppo superiore. Si rivolga ai responsabili di quel gruppo.
group-page-not-longer = { $name } non può restare più a lungo che nel gruppo superiore, dove l’ultimo giorno viene prima.
group-page-not-over = { $name }: questo giorno è passato, oppure l’appartenenza al gruppo superiore scade prima.
group-page-not-many = { $name } fa parte di troppi gruppi.
group-page-not-outranked = { $name }: questo gruppo dà dei diritti, perciò solo un amministratore può cambiarne i membri. Nessuno può prolungare i propri diritti.

group-page-add-title = Aggiungi membri a { $group }
group-page-add-above = Entrano anche in { $group }, se non ne fanno ancora parte.
group-page-add-who = Utenti da aggiungere
group-page-add-hint = Nomi utente o indirizzi e-mail, uno per riga o copiati da un’e-mail o da un foglio di calcolo.
group-page-add-submit = Aggiungi
group-page-add-no-users = Indichi chi aggiungere.
group-page-add-many = Si possono aggiungere al massimo { $count } persone alla volta.
group-page-add-unknown = Qui nessuno si chiama così: { $names }
tree-empty = Nessun gruppo
tree-empty-text = I gruppi danno ai membri ruoli e accesso alle applicazioni.
group-page-member-list = Membri
group-page-membership = Adesione
group-page-empty = Nessun membro
group-page-no-expiry = Senza scadenza
group-page-selected = Membri selezionati
group-page-add-list = Oppure un elenco incollato
group-page-add-invite-hint = Nomi utente o indirizzi e-mail, uno per riga. Gli indirizzi senza account ricevono un invito.
group-page-invite = Invita
group-page-invite-title = Invitare nuovi utenti in { $group }?
group-page-invite-text = Questi indirizzi non hanno un account e riceveranno un invito: { $addresses }
group-page-invite-known = Utenti esistenti aggiunti subito: { $count }
group-page-invite-submit = Aggiungi e invita
group-page-invite-no-expiry = Un invito non può impostare una scadenza. Occorre togliere la data o gli indirizzi senza account: { $addresses }
group-page-manager-choose = Occorre selezionare un utente tra i risultati.
group-page-no-managers = Questo gruppo non ha responsabili propri.
group-page-no-subgroups = Questo gruppo non ha sottogruppi.
group-page-parent-hint = Vuoto per un gruppo di primo livello.
group-page-danger = Zona di pericolo
group-page-delete-hint = Prima dell’eliminazione viene mostrato dove è usato il gruppo. I membri mantengono l’account.
group-page-subject = Chi intende con “{ $text }”?

group-page-managers = Responsabili
group-page-all-members = tutti i membri di { $group }
group-page-manager-title = Aggiungi un responsabile a { $group }
group-page-manager-text = I responsabili decidono chi fa parte di questo gruppo e di tutti i suoi sottogruppi.
group-page-manager-who = Utente
group-page-manager-submit = Aggiungi un responsabile
group-page-manager-remove = Rimuovi
group-page-manager-added = { $name } ora gestisce il gruppo.
group-page-manager-removed = { $name } non gestisce più il gruppo.
group-page-manager-is = { $name } gestisce già il gruppo.
group-page-manager-is-not = { $name } non gestiva più il gruppo, oppure lo gestisce tramite un altro gruppo.
group-page-manager-gone = { $name }: nel frattempo qualcosa è cambiato, quindi non è stato fatto nulla.
group-page-manager-many = Il gruppo ha già il numero massimo di responsabili. Ne rimuova prima uno.

group-page-all-below =
    { $count ->
       *[other] Tutti i { $number } sottogruppi
    }
group-page-more = Altro
group-page-full-name = Nome completo
group-page-name = Nome
group-page-name-hint = Senza i nomi dei gruppi superiori.
group-page-description = Descrizione
group-page-change = Modifica il gruppo
group-page-change-description = Modifica la descrizione
group-page-change-title = Modifica { $group }
group-page-save = Salva
group-page-saved = Salvato.
group-page-name-taken = Esiste già un gruppo con questo nome.
group-page-name-long = Il nome completo sarebbe troppo lungo, oppure i livelli di gruppi sarebbero troppi.
group-page-name-below = Questo gruppo ha troppi sottogruppi per un nome più lungo.
group-page-invalid-name = Questo nome non è possibile. Non può contenere una barra né iniziare con un punto.
group-page-invalid-description = La descrizione è troppo lunga, o contiene caratteri che non si possono mostrare.
group-page-new-below = Nuovo sottogruppo
group-page-labels = Etichette
group-page-labels-change = Modifica le etichette
group-page-labels-title = Etichette di { $group }
group-page-labels-text = Le leggono i programmi. Con wlcg.optional-group il claim wlcg.groups contiene il gruppo solo su richiesta.
group-page-labels-hint = Una per riga, per esempio example.org/site=Bonn
group-page-invalid-label = Una di queste non può essere un’etichetta, o compare due volte.

group-page-parent = Gruppo superiore
group-page-move = Sposta
group-page-move-title = Sposta { $group }
group-page-move-text = Tutti i suoi sottogruppi si spostano con esso. Le applicazioni lo conosceranno con il nuovo nome completo.
group-page-move-is = Il gruppo era già lì.
group-page-move-sure = Spostare { $group }?
group-page-move-joins =
    { $count ->
        [one] Il suo unico membro entra anche in { $group } e resta nei gruppi superiori attuali.
       *[other] I suoi { $count } membri entrano anche in { $group } e restano nei gruppi superiori attuali.
    }
group-page-moved = Il gruppo è stato spostato.
group-page-move-cycle = Un gruppo non può essere un sottogruppo di sé stesso.
group-page-move-below = Questo gruppo ha troppi sottogruppi per essere spostato in una volta. Sposti prima quelli.
group-page-move-members = Questo gruppo ha troppi membri per essere spostato in una volta, oppure uno di loro non può far parte del gruppo superiore.

group-page-delete = Elimina { $group }
group-page-delete-title = Eliminare { $group }?
group-page-delete-effect = Il gruppo e le sue appartenenze vengono eliminati. È definitivo.
group-page-delete-links = Questi link di invito smetteranno di funzionare: { $list }.
group-page-delete-members =
    { $count ->
        [0] Non ne fa parte nessuno.
        [one] Ne fa parte 1 persona. Il suo account resta.
       *[other] Ne fanno parte { $number } persone. I loro account restano.
    }
group-page-delete-many =
    { $count ->
       *[other] Ne fanno parte più di { $number } persone. I loro account restano.
    }
group-page-delete-below =
    { $count ->
        [one] Sarà eliminato anche 1 sottogruppo.
       *[other] Saranno eliminati anche { $number } sottogruppi.
    }
group-page-delete-policies =
    { $count ->
        [one] 1 regola di accesso per i suoi membri non avrà più effetto.
       *[other] { $number } regole di accesso per i suoi membri non avranno più effetto.
    }
group-page-delete-roles =
    { $count ->
        [one] I suoi membri perderanno 1 ruolo.
       *[other] I suoi membri perderanno { $number } ruoli.
    }
group-page-delete-first =
    { $count ->
       *[other] Questo gruppo ha più di { $number } sottogruppi. Prima ne elimini o ne sposti alcuni.
    }
group-page-deleted = { $group }: gruppo eliminato.
group-page-not-deleted = Il gruppo esiste ancora: un sottogruppo è cambiato, oppure può eliminarlo solo un amministratore.
referrers-reject = Impossibile eliminare finché è in uso qui: { $list }.
referrers-cascade = L’eliminazione rimuove anche: { $list }.
referrer-setting = impostazione { $name }
referrer-source = fonte di identità { $name }
referrer-scope-policy = policy degli scope { $name }
referrer-exchange-policy = policy di scambio { $name }
referrer-cedar = criteri di { $name }
referrer-subscription = sottoscrizione agli eventi { $name }
referrer-organisation = organizzazione { $name }
referrer-vo = organizzazione virtuale { $name }
referrer-custom-claim = claim personalizzato { $name }
referrer-client = voce nell’applicazione { $name }
referrer-role = ruolo «{ $name }»
referrer-assignment = assegnazione del ruolo «{ $name }»
group-name-locked = Un’organizzazione virtuale o una fonte di identità trova questo gruppo per nome. Non può essere rinominato né spostato.
group-name-not-migrated = Il gruppo potrà essere rinominato o spostato al termine dell’aggiornamento.
group-name-reserved = Un’impostazione o un criterio fa riferimento a un gruppo mancante con questo nome. Occorre un altro nome o un amministratore.
group-name-in-policy = Il criterio di un’applicazione nomina questo gruppo o un sottogruppo. Solo un amministratore può rinominarlo o spostarlo.
group-name-is-id = Questo nome è l’ID di un altro gruppo. Occorre un altro nome.
referrer-sign-in-rule = regola di accesso { $name }
referrer-hook = hook { $name }
