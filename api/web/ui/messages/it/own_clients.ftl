# Clients that have access to the user's account, and clients that the user registered.
own-applications-title = Le Sue applicazioni
own-applications-count =
    { $count ->
        [0] Nessuna applicazione può usare il Suo account
        [one] 1 applicazione può usare il Suo account
       *[other] { $count } applicazioni possono usare il Suo account
    }
own-applications-since = Data del consenso
own-applications-until = Scadenza
own-applications-last-login = Ultimo accesso:
own-applications-permissions = Autorizzazioni
own-applications-no-access = Nessun accesso duraturo
own-applications-delete-heading = Elimina applicazione
own-applications-once = Mantiene l’accesso che ha consentito una volta. La prossima volta lo chiederà di nuovo.
own-applications-preapproved = La Sua organizzazione ne risponde, quindi non ha dovuto chiedere.
own-applications-more = Ce ne sono altre. Compariranno qui man mano che revoca l’accesso a queste.
own-applications-revoke = Revoca l’accesso
own-applications-revoke-name = Revoca l’accesso a { $name }
own-applications-revoke-title = Revocare l’accesso a { $name }?
own-applications-revoke-now = { $name } non potrà più vedere né fare nulla a Suo nome.
own-applications-revoke-later = Se vi accede di nuovo, { $name } dovrà prima chiederLe il consenso.
own-applications-revoke-preapproved = Se vi accede di nuovo, { $name } avrà l’accesso senza chiedere, perché { $organisation } ne risponde.
own-applications-revoked = { $name } non ha più accesso al Suo account.
own-applications-revoked-all = Questa applicazione non ha più accesso al Suo account.

own-applications-own = Applicazioni che gestisce
own-applications-own-none = Se sviluppa un’applicazione a cui si accede con un account di qui, la registri.
own-applications-new = Nuova applicazione
own-applications-suspended = sospesa da un amministratore
own-applications-ends = sarà eliminata il giorno { $day } se nessuno la usa prima
own-applications-create = Crea l’applicazione
own-applications-create-after = La pagina successiva mostra l’ID client e il segreto.
own-applications-created = { $name }: tutto pronto
own-applications-created-before = Questa applicazione è già stata creata e il suo segreto è stato mostrato allora. Se non lo ha più, ne crei uno nuovo.
own-applications-form-used = Questo modulo ha già creato un’applicazione, che è stata eliminata o ha cambiato proprietario. Può aggiungerne una nuova.
own-applications-left-out = Solo un amministratore può permetterle di chiedere questo: { $scopes }
own-applications-full = Gestisce 100 applicazioni, il massimo possibile. Ne elimini una che non si usa più.
own-applications-closed = Qui non è possibile registrare applicazioni. Si rivolga a un amministratore.

own-applications-try = Anteprima del token
own-applications-save = Salva
own-applications-saved = Salvato.
own-applications-credentials = Credenziali
own-applications-secret = Nuovo segreto…
own-applications-secret-title = Un nuovo segreto per { $name }?
own-applications-secret-text = Il segreto attuale di { $name } smetterà subito di funzionare. Nessuno potrà accedervi finché l’applicazione non avrà quello nuovo.
own-applications-secret-submit = Crea un nuovo segreto
own-applications-secret-created = Il nuovo segreto di { $name }
own-applications-delete = Elimina
own-applications-delete-title = Eliminare { $name }?
own-applications-delete-users =
    { $count ->
        [0] Non la usa nessuno.
        [one] 1 persona la usa e non potrà più accedervi.
       *[other] { $count } persone la usano e non potranno più accedervi.
    }
own-applications-delete-many = Più di 1.000 persone la usano e non potranno più accedervi.
own-applications-delete-unknown = Chi la usa non potrà più accedervi.
own-applications-delete-text = È definitivo: se registra di nuovo { $name }, avrà un altro ID.
own-applications-deleted = { $name }: applicazione eliminata.
own-applications-gone = Questa applicazione è stata eliminata.
