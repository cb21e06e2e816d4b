# The start page after sign-in.
home-tab = Votre session est de nouveau ouverte
home-tab-text = Votre saisie vous attend dans l’autre onglet. Vous pouvez fermer celui-ci.
home-where = Où voulez-vous aller ?
home-nothing = Vous n’avez rien à faire
home-nothing-text = Les applications auxquelles vous vous connectez avec ce compte apparaîtront ici.
home-aup = Merci de signer la charte d’utilisation
home-aup-text = Jusqu’au { $day }, rien ne change.
home-aup-now = Vous pourrez ensuite continuer.
home-aup-go = Lire et signer
home-end = Votre compte prend fin le { $day }
home-end-text = Demandez une prolongation si vous en avez encore besoin.
home-end-go = Demander une prolongation
home-membership = Vous quittez bientôt le groupe { $group }
home-membership-text = Votre dernier jour est le { $day }. Pour rester, adressez-vous à ses responsables.
home-memberships = Vous quittez bientôt { $count } groupes
home-memberships-text = Le premier après le { $day }. Pour rester, adressez-vous à leurs responsables.
home-membership-go = Vos groupes
home-registrations =
    { $count ->
        [one] { $count } personne demande un compte
       *[other] { $count } personnes demandent un compte
    }
home-registrations-text = Votre décision est attendue.
home-registrations-go = Voir les demandes de compte
home-requests =
    { $count ->
        [one] { $count } personne veut rejoindre un groupe
       *[other] { $count } personnes veulent rejoindre un groupe
    }
home-requests-text = Vous gérez ce groupe, ou un groupe parent.
home-requests-go = Voir les demandes de groupe
home-invitations =
    { $count ->
        [one] { $count } membre utilise une invitation envoyée à une autre adresse
       *[other] { $count } membres utilisent une invitation envoyée à une autre adresse
    }
home-invitations-text = À vous de dire s’il s’agit de la personne que vous vouliez inviter.
home-invitations-go = Voir les invitations
