# Audit log: event descriptions and the audit page.

# User events.
audit-user-create = { $user } a maintenant un compte
audit-user-delete = { $user } : compte supprimé
audit-user-erase = { $user } : effacement des données en cours
audit-user-erased = { $user } : données effacées
audit-user-readmit = { $user } peut revenir après l’effacement des données
audit-user-update = { $user } : profil modifié
audit-user-suspend = { $user } : compte suspendu
audit-user-restore = { $user } : compte réactivé
audit-user-set-end-time = { $user } : nouvelle date de fin du compte
audit-user-grant-role = { $user } a reçu un rôle : { $role }
audit-user-revoke-role = { $user } n’a plus le rôle : { $role }
audit-user-set-password = { $user } a un nouveau mot de passe
audit-user-add-app = { $user } a une nouvelle application d’authentification
audit-user-add-passkey = { $user } a une nouvelle clé d’accès
audit-user-add-recovery-codes = { $user } a de nouveaux codes de secours
audit-user-remove-app = { $user } n’a plus d’application d’authentification
audit-user-remove-passkey = { $user } a retiré une clé d’accès
audit-user-remove-factors = Tous les seconds facteurs de { $user } ont été retirés
audit-user-add-trusted-device = { $user } a ajouté un appareil de confiance
audit-user-remove-trusted-device = Un appareil de confiance de { $user } a été retiré
audit-user-use-recovery-code = { $user } a utilisé un code de secours
audit-user-passkey-counter = { $user } a utilisé une clé d’accès qui est peut-être une copie
audit-user-passkey-backup = La possibilité de copier une clé d’accès de { $user } sur d’autres appareils a changé
audit-user-remove-password = { $user } n’a plus de mot de passe
audit-user-link-identity-certificate = { $user } a un nouveau certificat
audit-user-link-identity-ssh-key = { $user } a une nouvelle clé SSH
audit-user-link-identity-oidc = { $user } a associé un compte externe
audit-user-unlink-identity-certificate = { $user } a un certificat de moins
audit-user-unlink-identity-ssh-key = { $user } a une clé SSH de moins
audit-user-unlink-identity-oidc = { $user } a dissocié un compte externe
audit-user-move-certificates = { $user } : les certificats ont un autre émetteur
audit-user-end-access = { $user } : toutes les sessions ont été fermées
audit-link-create = Un lien pour choisir un mot de passe a été créé pour { $user }
audit-link-redeem = { $user } a utilisé un lien pour choisir un mot de passe
audit-held-end-date-hold = { $user } : une date de fin attend une décision
audit-held-end-date-drop-role = Une date de fin en attente du rôle { $text } a été abandonnée
audit-held-end-date-drop = { $user } : une date de fin en attente ne compte plus
audit-ending-stage-account = { $user } : le compte arrive à sa fin
audit-ending-stage-client = { $client } arrive à sa fin
audit-ending-approve = Des comptes et applications arrivés à leur fin peuvent être suspendus ou supprimés

# Registration and invitation events.
audit-registration-apply = Quelqu’un a demandé un compte
audit-registration-confirm = L’adresse e-mail d’une demande de compte a été confirmée
audit-registration-approve = { $user } : demande de compte acceptée
audit-registration-reject = Une demande de compte a été refusée
audit-registration-offer = { $user } : quelqu’un qui demande un compte doit dire si celui-ci est le sien
audit-registration-send-again = Un message sur une demande de compte a été renvoyé
audit-invitation-create = Une invitation a été envoyée
audit-invitation-send-again = Une invitation a été renvoyée
audit-invitation-revoke = Une invitation a été retirée
audit-invitation-accept = { $user } a accepté une invitation
audit-invitation-link-create = Un lien d’invitation a été créé
audit-invitation-link-request = Une invitation a été demandée via un lien
audit-invitation-link-revoke = Un lien d’invitation a été révoqué
audit-invitation-link-use = { $user } a utilisé un lien d’invitation
audit-invitation-claim = { $user } a demandé à utiliser une invitation envoyée à une autre adresse
audit-invitation-allow = { $user } peut utiliser une invitation envoyée à une autre adresse
audit-invitation-reject = { $user } ne peut pas utiliser une invitation envoyée à une autre adresse
audit-group-request-create = { $user } a demandé à rejoindre { $group }
audit-group-request-approve = { $user } : demande acceptée pour le groupe { $group }
audit-group-request-reject = { $user } : demande refusée pour le groupe { $group }
audit-group-request-revoke = { $user } ne demande plus à rejoindre { $group }
audit-deletion-create = { $user } a demandé la suppression de son compte
audit-deletion-cancel = { $user } a annulé sa demande de suppression
audit-deletion-approve = { $user } : demande de suppression approuvée
audit-deletion-reject = { $user } : demande de suppression refusée

# Group events.
audit-group-add-member = { $user } a rejoint { $group }
audit-group-remove-member = { $user } a quitté { $group }
audit-group-create = Le groupe { $group } a été créé
audit-group-delete = Le groupe { $text } a été supprimé
audit-group-update = Le groupe { $group } a été modifié
audit-group-move = Un groupe a été déplacé : { $group }
audit-group-add-manager = { $user } gère maintenant { $group }
audit-group-remove-manager = { $user } ne gère plus { $group }
audit-group-grant-role = Tous les membres du groupe { $group } ont reçu un rôle : { $role }
audit-group-revoke-role = Le groupe { $group } ne donne plus à ses membres le rôle : { $role }

# Client events.
audit-client-create = L’application { $client } a été ajoutée
audit-client-register = L’application { $client } a été déclarée
audit-client-update = L’application { $client } a été modifiée
audit-client-enable = L’application { $client } a été réactivée
audit-client-disable = L’application { $client } a été suspendue
audit-client-rotate-secret = L’application { $client } a un nouveau secret
audit-client-revoke-old-secret = L’ancien secret de l’application { $client } a été révoqué
audit-claim-save = Le claim personnalisé { $text } a été enregistré
audit-claim-delete = Le claim personnalisé { $text } a été supprimé
audit-workload-issuer-save = L’émetteur de jetons de charge de travail { $text } a été enregistré
audit-workload-issuer-delete = L’émetteur de jetons de charge de travail { $text } a été supprimé
audit-client-set-token = L’application { $client } a un nouveau jeton de déclaration
audit-client-end-tokens = L’application { $client } a perdu ses accès
audit-client-delete = L’application { $client } a été supprimée
audit-client-expire = Des applications que personne n’avait utilisées ont été supprimées
audit-client-add-owner = { $user } gère l’application { $client }
audit-client-remove-owner = { $user } ne gère plus l’application { $client }

# Sign-in and access events.
audit-session-start = { $user } a ouvert une session
audit-session-sign-out = { $user } a fermé sa session
audit-session-end = { $user } : une session a été fermée
audit-sign-in-delayed = { $user } : trop de tentatives de connexion, les prochaines doivent attendre
audit-sign-in-incomplete = { $user } a commencé à se connecter
audit-rejected = L’authentification a échoué
audit-consent-give = { $user } a autorisé l’accès à { $client }
audit-consent-remove = { $client } n’a plus accès au compte : { $user }
audit-device-code-approve = { $user } a autorisé l’accès à { $client } sur un appareil
audit-device-code-deny = { $user } a refusé l’accès à { $client } sur un appareil
audit-device-code-delayed = { $user } a saisi trop de codes d’appareil erronés : les prochains doivent attendre
audit-code-reuse = { $client } a perdu un accès, car son code a servi deux fois
audit-device-code-reuse = { $client } a perdu un accès, car son code d’appareil a servi deux fois
audit-refresh-reuse = { $client } a perdu un accès, car un ancien jeton a été réutilisé
audit-refresh-revoke = { $client } : un accès a pris fin
audit-token-revoke = Un jeton d’accès a été révoqué

# Scope and policy events.
audit-scope-create = Le scope { $text } a été ajouté
audit-scope-update = Le scope { $text } a été modifié
audit-scope-delete = Le scope { $text } a été supprimé
audit-scope-policy-create = Une règle d’accès a été ajoutée
audit-scope-policy-update = Une règle d’accès a été modifiée
audit-scope-policy-delete = Une règle d’accès a été supprimée
audit-exchange-policy-create = Une règle d’échange de jetons a été ajoutée
audit-exchange-policy-update = Une règle d’échange de jetons a été modifiée
audit-exchange-policy-delete = Une règle d’échange de jetons a été supprimée

# Acceptable use policy (AUP) events.
audit-aup-create = La charte d’utilisation a été publiée
audit-aup-update = La charte d’utilisation a été modifiée
audit-aup-touch = Tous les utilisateurs doivent accepter à nouveau la charte d’utilisation
audit-aup-delete = La charte d’utilisation a été supprimée
audit-aup-sign = { $user } a accepté la charte d’utilisation
audit-aup-sign-for = L’acceptation de la charte d’utilisation a été enregistrée pour { $user }
audit-aup-ask-again = { $user } doit accepter à nouveau la charte d’utilisation

# Realm events.
audit-realm-create = L’organisation a été créée
audit-realm-set-issuer = L’URL de l’émetteur de l’organisation a été modifiée
audit-realm-retire-issuer = Une ancienne URL de l’émetteur de l’organisation a été retirée
audit-realm-delete = L’organisation a été supprimée
audit-realm-move = L’organisation a été déplacée vers ce cluster
audit-realm-recover = L’organisation supprimée a été récupérée
audit-realm-restore = L’organisation a été restaurée à partir d’une sauvegarde
audit-realm-update = Les réglages ont été modifiés
audit-email-template-set = Le texte d’un message a été modifié : { $text }
audit-email-template-reset = Un message a retrouvé son texte habituel : { $text }
audit-realm-end-tokens = Tous les accès ont pris fin d’un coup
audit-key-publish = Une nouvelle clé de signature a été publiée
audit-key-activate = Une autre clé de signature est utilisée
audit-key-import = Une clé de signature a été importée
audit-key-allow-eddsa = Les applications peuvent utiliser des signatures EdDSA
audit-key-retire = Une ancienne clé de signature n’est plus utilisée
audit-key-revoke = Une clé de signature a été retirée
audit-vo-create = La VO « { $text } » a été créée
audit-vo-update = La VO « { $text } » a été modifiée
audit-vo-delete = La VO « { $text } » a été supprimée
audit-vo-request-certificate = Un certificat a été demandé pour la VO « { $text } »
audit-vo-import-signer = La VO « { $text } » a un nouveau certificat
audit-vo-switch-signer = La VO « { $text } » signe avec un autre certificat
audit-audit-retain = La durée de conservation du journal d’audit a été modifiée
audit-audit-archive = L’archivage du journal d’audit a été modifié
audit-audit-erase = Le texte d’un événement d’audit a été effacé
audit-message-retry = Un message est renvoyé
audit-message-drop = Un message ne sera plus envoyé
audit-restore-repeat = Une modification annulée par une restauration a été refaite
audit-restore-signing-keys = Les clés de signature les plus récentes sont de nouveau utilisées après une restauration
audit-restore-vo-signer = La VO « { $text } » a retrouvé son certificat le plus récent après une restauration

# Role names, as used in the event descriptions.
audit-role-administrator = administration
audit-role-reader = lecture
audit-role-auditor = audit
audit-role-user-administrator = administration des personnes
audit-role-clients = administration des applications
audit-role-manager = responsable du groupe { $group }

# Fallbacks for an event that has no description, and for an erased entry.
audit-event = { $event } : { $object }
audit-erased = Le texte de cette entrée a été effacé

# The actor of an event.
audit-by = { $name }
audit-by-unknown = Inconnu
audit-by-you = Vous
audit-by-operator = Opérateur ({ $name })
audit-by-anonymous = Non connecté
audit-by-itself = Système

# The audit log page.
audit-intro = Modifications, connexions et tentatives rejetées, des plus récentes aux plus anciennes. Les dates sont en UTC.
audit-rejections = Rejets
audit-rejected-user = Une connexion en tant que { $user } a été rejetée
audit-rejected-unknown-user = La connexion d’un utilisateur non identifié a été rejetée
audit-rejected-client = L’application { $client } n’a pas pu s’authentifier
audit-attempts =
    { $count ->
        [one] { $number } tentative
       *[other] { $number } tentatives
    }
audit-action-verify-factor = Second facteur demandé
audit-action-add-factor = Doit ajouter un second facteur
audit-action-password = Doit remplacer un mot de passe temporaire
audit-action-aup = Doit accepter la charte d’utilisation
audit-action-profile = Doit compléter son profil
audit-deleted-user = Utilisateur supprimé { $id }
audit-deleted-group = { $id } (supprimé)
audit-local-operator = utilisateur système { $uid }
audit-filter = Afficher
audit-all = Tous les événements
audit-users = Utilisateurs
audit-groups = Groupes
audit-applications = Applications
audit-sessions = Connexions
audit-settings = Réglages
audit-user = Utilisateur
audit-no-users = Personne n’a ce nom ou cette adresse. Pour un compte supprimé, indiquez son identifiant.
audit-actor = Effectué par
audit-actor-hint = Un utilisateur ou un ID client.
audit-since = Du
audit-until = Au
audit-invalid-date = Écrivez la date comme ceci : 2027-01-31.
audit-search = Appliquer les filtres
audit-reset = Effacer les filtres
audit-what = Événement
audit-who = Par
audit-when = Quand
audit-nothing = Aucun événement correspondant
audit-archived = Les événements plus anciens sont archivés et ne sont pas affichés ici. Un opérateur peut les rechercher pour vous.
audit-not-yet = Rien trouvé pour l’instant. « Suivant » cherche plus loin dans le passé.
audit-source-create = La source d’identité « { $text } » a été connectée
audit-source-update = Les réglages de { $text } ont été modifiés
audit-source-delete = La source d’identité « { $text } » a été supprimée
audit-source-add-key = Une clé SCIM a été créée pour { $text }
audit-source-remove-key = Une clé SCIM de { $text } a été retirée
audit-source-agree = { $text } a été autorisée à suspendre de nombreuses personnes à la fois
audit-source-sync = L’annuaire { $text } a été lu
audit-source-groups-missing = { $text } n’a indiqué aucun groupe de { $user }
audit-source-user-missing = { $text } ne connaît plus { $user }
audit-source-user-found = { $text } connaît de nouveau { $user }
audit-source-bind-group = { $group } a été lié à un groupe de l’annuaire { $text }
audit-user-import = Un accès de { $user } a été repris de l’ancien serveur
audit-user-set-manager = { $user } relève désormais de la source d’identité « { $text } »
audit-source-ambiguous = { $text } a envoyé un identifiant de { $user } avec celui d’une autre personne, et personne n’a été connecté
audit-user-grant-app-role = { $user } a reçu le rôle { $text }
audit-user-revoke-app-role = Le rôle { $text } a été retiré à { $user }
audit-group-grant-app-role = Les membres de { $group } ont reçu le rôle { $text }
audit-group-revoke-app-role = Le rôle { $text } a été retiré aux membres de { $group }
audit-app-role-define = Le rôle { $text } a été créé ou modifié
audit-app-role-delete = Le rôle { $text } a été supprimé
audit-app-role-propose = Le rôle { $text } a été proposé pour { $user }
audit-app-role-reject = Le rôle { $text } pour { $user } a été refusé
audit-policy-set-save = Les politiques de { $client } ont été modifiées
audit-subscription-set = L’abonnement aux événements « { $text } » a été enregistré
audit-subscription-delete = L’abonnement aux événements « { $text } » a été supprimé
audit-subscription-disable = L’abonnement aux événements « { $text } » a été désactivé
audit-subscription-enable = L’abonnement aux événements « { $text } » a été activé
audit-subscription-test = Un événement de test a été demandé pour « { $text } »
audit-review-create = La revue { $text } a commencé
audit-review-answer = Un accès a été examiné dans la revue { $text }
audit-review-extend = La revue { $text } a été prolongée
audit-review-cancel = La revue { $text } a été annulée
audit-review-hold = La revue { $text } attend une approbation
audit-review-approve = Les retraits de la revue { $text } ont été approuvés
audit-review-close = La revue { $text } est terminée
audit-organisation-set = L’organisation de { $group } a été créée ou modifiée
audit-organisation-delete = { $group } n’est plus une organisation
audit-user-expire = Le compte de { $user } a expiré
audit-user-expire-login = { $user } doit se reconnecter chez son fournisseur
audit-group-expire-member = L’appartenance de { $user } à { $group } a expiré
audit-group-start-member = L’appartenance de { $user } à { $group } a commencé
audit-user-expire-role = Un rôle de { $user } a expiré : { $role }
audit-user-expire-app-role = Le rôle { $text } de { $user } a expiré
audit-user-start-app-role = Le rôle { $text } de { $user } a commencé
audit-group-expire-role = Un rôle de { $group } a expiré : { $role }
audit-group-expire-app-role = Le rôle { $text } de { $group } a expiré
audit-group-start-app-role = Le rôle { $text } de { $group } a commencé
audit-federation-key-add = Une clé a été ajoutée à { $text }
audit-federation-key-promote = Une autre clé signe pour { $text }
audit-federation-key-retire = Une clé de { $text } a été retirée
audit-sign-in-rules-save = Des règles de connexion ont été enregistrées : { $text }
audit-hook-save = Le hook { $text } a été enregistré
audit-hook-delete = Le hook { $text } a été supprimé
audit-action-hook = Vérification par un hook
audit-user-view-start = Les pages de { $user } ont été consultées en tant que cet utilisateur
audit-user-view-stop = La vue en tant que { $user } a pris fin
audit-user-store-proxy = Un certificat proxy de { $user } a été enregistré
audit-user-delete-proxy = Les certificats proxy enregistrés de { $user } ont été supprimés
audit-user-generate-proxy = Un certificat proxy de { $user } a été délivré à un client
audit-certificate-request-create = { $user } a demandé à associer un certificat
audit-certificate-request-cancel = Une demande d’association de certificat de { $user } a été retirée
audit-certificate-request-approve = Une demande d’association de certificat de { $user } a été approuvée
audit-certificate-request-reject = Une demande d’association de certificat de { $user } a été refusée
