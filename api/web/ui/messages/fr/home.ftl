# The start page after sign-in.
home-tab = Votre session est de nouveau ouverte
home-tab-text = Votre saisie vous attend dans l’autre onglet. Vous pouvez fermer celui-ci.
home-nothing = Aucune application pour l’instant
home-nothing-text = Les applications auxquelles vous vous connectez avec ce compte apparaîtront ici.
home-aup = Merci de signer la charte d’utilisation
home-aup-text = Jusqu’au { $day }, rien ne change.
home-aup-now = Vous pourrez ensuite continuer.
home-aup-go = Lire et signer
home-recovery-text = Créez de nouveaux codes pour pouvoir vous connecter sans votre appareil. Si vous l’avez perdu, remplacez votre second facteur.
home-recovery-go = Ouvrir Sécurité
home-end = Votre compte prend fin le { $day }
home-end-text = Demandez une prolongation si vous en avez encore besoin.
home-end-go = Demander une prolongation
home-membership = Votre appartenance à { $group } expire bientôt
home-membership-text = Votre dernier jour est le { $day }. Pour rester, adressez-vous à ses responsables.
home-memberships = { $count } de vos appartenances expirent bientôt
home-memberships-text = Le premier après le { $day }. Pour rester, adressez-vous à leurs responsables.
home-membership-go = Vos groupes
home-registrations =
    { $count ->
        [one] 1 demande d’inscription
       *[other] { $count } demandes d’inscription
    }
home-registrations-text = En attente de votre décision.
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
home-deletions =
    { $count ->
        [one] 1 demande de suppression de compte
       *[other] { $count } demandes de suppression de compte
    }
home-deletions-go = Examiner les suppressions
home-deletion-go = Voir la demande

home-greeting = Bienvenue, { $name }
home-overview = Ouvrir l’administration
home-active = Votre compte est actif.
home-active-until = Votre compte est valable jusqu’au { $day }.
home-until = Jusqu’au { $day }
home-requested = Demande du { $day }
home-all-groups = Afficher tous vos groupes
home-commands = Accès en ligne de commande
home-token = Obtenir un jeton d’accès avec oidc-agent
home-token-register = Enregistrez une application native.
home-token-client-id = Utilisez ensuite son ID client ci-dessous.
home-token-first = Première fois
home-token-later = Ensuite
home-proxy = Obtenir un proxy VOMS pour { $vo }
home-certificate-missing = Un proxy nécessite un certificat lié à votre compte
home-certificate-linked = Votre certificat est lié
home-certificate-expired = Votre certificat a expiré
home-certificate-valid = Votre certificat est valable jusqu’au { $day }
