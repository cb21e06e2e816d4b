# Pages for approving or rejecting registration requests.
requests-pages = Demandes
requests-registrations = Comptes
requests-groups = Adhésions
requests-invitations = Invitations
requests-count =
    { $count ->
        [0] Personne n’attend votre décision.
        [one] { $count } personne demande un compte.
       *[other] { $count } personnes demandent un compte.
    }
requests-found =
    { $count ->
        [0] Aucune personne en attente n’a ces mots dans son nom ou son adresse.
        [one] { $count } personne en attente a ces mots dans son nom ou son adresse.
       *[other] { $count } personnes en attente ont ces mots dans leur nom ou leur adresse.
    }
requests-search = Nom ou e-mail
requests-choose = Sélectionner
requests-more = Détails
requests-unproved = E-mail non confirmé
requests-waits = Attend depuis { $duration }
requests-decide = Demandes sélectionnées
requests-decide-one = Votre décision
requests-intro = Décidez des adhésions et invitez de nouveaux utilisateurs.
requests-request = Demande
requests-status = État
requests-empty = Aucune demande
requests-empty-text = Les demandes de compte apparaissent ici.
group-requests-empty-text = Les demandes d’adhésion aux groupes que vous gérez apparaissent ici.
requests-select-hint = Sélectionnez des demandes pour les refuser ou en accepter plusieurs.
requests-approve = Accepter
requests-reject-title = Refuser…
requests-reason = Motif
requests-tell = Prévenir par e-mail
requests-reject = Refuser
requests-none-chosen = Vous n’avez sélectionné personne ; rien n’a changé.

requests-approved = { $name } a un compte.
requests-rejected = { $name } : demande refusée.
requests-approved-by = { $name } a un compte : { $by } a accepté avant vous.
requests-rejected-by = { $name } : demande refusée par { $by }.
requests-waits-on = { $name } attend toujours. { $reason }
requests-name-taken = Ce nom d’utilisateur est déjà pris.
requests-email-taken = Un membre a déjà cette adresse e-mail.
requests-certificate-taken = Un membre a déjà ce certificat.
requests-linked-account = Se connecte avec
requests-explain-erased = L’adresse ou le certificat appartenait à quelqu’un dont les données ont été effacées. Les exploitants du service peuvent les rendre utilisables.
requests-explain-other = Le compte n’a pas pu être créé tel que demandé.

requests-alike = Peut-être { $name } : { $reason }.
requests-alike-certificate = même certificat
requests-alike-certificate-name = même nom dans le certificat
requests-alike-address = même adresse e-mail
requests-alike-name = nom semblable
requests-ask = Demander si ce compte est le sien
requests-asked = Un message a demandé à cette personne si ce compte est le sien.
requests-ask-done = La question est partie. Si la réponse est oui, ce compte recevra ce qui a été demandé.
requests-invited = L’invitation a été envoyée à { $address }, mais la demande vient d’une autre adresse.
requests-invited-lapsed = L’invitation vient de quelqu’un qui n’a plus le droit d’inviter.
requests-invited-gone = L’invitation n’est plus valable : quelqu’un d’autre l’a utilisée, ou elle a été retirée ou a expiré.

requests-explain = Motif de la demande
requests-since = Demande du
requests-state-new = L’adresse n’est pas encore confirmée. Vous pouvez décider quand même.
requests-state-confirmed = L’adresse est confirmée. Il reste à décider.
requests-state-approved = Cette demande est acceptée.
requests-state-rejected = Cette demande est refusée.
requests-again-title = Le message n’est pas arrivé ?
requests-again-text = La personne recevra un nouveau lien et l’ancien cessera de fonctionner. Si l’adresse est fausse, corrigez-la ici.
requests-again = Renvoyer le message
requests-again-done = Le message est parti.
requests-email-unavailable = Aucun message ne peut partir pour le moment. Réessayez plus tard.
requests-changed = La situation a changé entre-temps ; rien n’a été fait.
