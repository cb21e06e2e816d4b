# The page for accepting an invitation.
invitation-title = Ha ricevuto un invito
invitation-from = { $inviter } La invita a entrare in { $organisation }.
invitation-text = La invitiamo a entrare in { $organisation }.
invitation-groups = Farà parte di:
invitation-accept = Entra con l’account { $user }
invitation-new-account = Se preferisce un nuovo account, prima esca: “Non è Lei?” La riporta qui.
invitation-other-address = L’invito è stato inviato a { $address }, che non è un indirizzo del Suo account. Prima deve dare il consenso chi ha mandato l’invito.
invitation-asked = L’uso dell’invito inviato a { $address } deve essere approvato. Riceverà un’e-mail.
invitation-others-first = Un altro membro ha chiesto di usare questo invito, inviato a { $address }. Quando ci sarà una decisione, potrà chiederlo anche Lei.
invitation-member = Ha già un account qui?
invitation-submit = Entra
invitation-known = Esiste già un account con questo indirizzo. Acceda con quello e accetti lì l’invito.
invitation-linked = Non serve una password. Acceda con l’account che ha appena usato.

# The page for sending invitations.
invite-title = Invita qualcuno
invite-text = La persona riceve un’e-mail con un link valido sette giorni. Per un nuovo account non serve altra approvazione.
invite-name-hint = Per il saluto.
invite-join = Gruppi in cui entra
invite-groups = Altri gruppi
invite-groups-hint = Nomi completi, separati da virgole: cms, cms/analysis.
invite-language = Lingua dell’e-mail
invite-submit = Invita
invite-no-users = Non può invitare nessuno: possono farlo gli amministratori e i responsabili di un gruppo aperto alle richieste.
invite-open = In attesa di risposta
invite-none = Al momento non ci sono inviti in corso.
invite-by = Da parte di
invite-sent = Data dell’invito
invite-ends = Scadenza del link
invite-again = Invia di nuovo
invite-revoke = Ritira
invite-claims = In attesa di approvazione
invite-claim = vorrebbe usare l’invito inviato a { $address }. Può entrare?
invite-allow = Sì, può entrare
invite-reject = No
invite-no-group = Nessun gruppo si chiama { $name }.
invite-too-many = Un invito vale al massimo per { $count } gruppi.
invite-gone = Questo invito, o uno dei suoi gruppi, non esiste più.
invite-email-unavailable = Al momento non è possibile inviare e-mail, quindi l’invito non è partito. Avvisi i gestori del servizio.
invite-done = L’invito è partito.
invite-done-again = L’invito è stato inviato di nuovo. Il link precedente non funziona più.
invite-done-revoked = L’invito è stato ritirato.
invite-done-allowed = Ora questa persona è membro e riceverà un’e-mail.
invite-done-rejected = Questa persona non entra. L’invito resta valido per il suo destinatario.

# Email delivery status.
email-failed = L’e-mail non è arrivata: { $answer }
email-late = L’e-mail non è ancora arrivata e sarà inviata di nuovo: { $answer }
email-in-doubt = Non si sa se l’e-mail sia arrivata: { $answer }
email-dropped = Un gestore ha annullato l’e-mail prima dell’invio.
invite-needs-other-approver = Deve approvarlo un responsabile del gruppo superiore o un amministratore.
