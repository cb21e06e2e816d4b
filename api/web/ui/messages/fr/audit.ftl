# What happened in the organisation, and who did it.

# People.
history-user-create = { $person } a maintenant un compte
history-user-delete = { $person } : compte supprimé
history-user-erase = { $person } : effacement des données en cours
history-user-erased = { $person } : données effacées
history-user-readmit = { $person } peut revenir après l’effacement des données
history-user-update = { $person } : profil modifié
history-user-suspend = { $person } : compte suspendu
history-user-restore = { $person } : compte réactivé
history-user-set-end-time = { $person } : nouvelle date de fin du compte
history-user-grant-role = { $person } a reçu un rôle : { $role }
history-user-withdraw-role = { $person } n’a plus le rôle : { $role }
history-user-set-password = { $person } a un nouveau mot de passe
history-user-add-app = { $person } a une nouvelle application d’authentification
history-user-add-passkey = { $person } a une nouvelle clé d’accès
history-user-add-recovery-codes = { $person } a de nouveaux codes de secours
history-user-remove-app = { $person } n’a plus d’application d’authentification
history-user-remove-passkey = { $person } a retiré une clé d’accès
history-user-remove-factors = Tous les seconds facteurs de { $person } ont été retirés
history-user-use-recovery-code = { $person } a utilisé un code de secours
history-user-passkey-counter = { $person } a utilisé une clé d’accès qui est peut-être une copie
history-user-passkey-backup = La possibilité de copier une clé d’accès de { $person } sur d’autres appareils a changé
history-user-remove-password = { $person } n’a plus de mot de passe
history-user-link-identity-certificate = { $person } a un nouveau certificat
history-user-link-identity-ssh-key = { $person } a une nouvelle clé SSH
history-user-link-identity-oidc = { $person } a associé un compte externe
history-user-unlink-identity-certificate = { $person } a un certificat de moins
history-user-unlink-identity-ssh-key = { $person } a une clé SSH de moins
history-user-unlink-identity-oidc = { $person } a dissocié un compte externe
history-user-move-certificates = { $person } : les certificats ont un autre émetteur
history-user-end-access = { $person } : toutes les sessions ont été fermées
history-link-create = Un lien pour choisir un mot de passe a été créé pour { $person }
history-link-redeem = { $person } a utilisé un lien pour choisir un mot de passe
history-held-end-date-hold = { $person } : une date de fin attend une décision
history-held-end-date-drop-role = Une date de fin en attente du rôle { $text } a été abandonnée
history-held-end-date-drop = { $person } : une date de fin en attente ne compte plus
history-ending-stage-account = { $person } : le compte arrive à sa fin
history-ending-stage-client = { $client } arrive à sa fin
history-ending-approve = Des comptes et applications arrivés à leur fin peuvent être suspendus ou supprimés

# Joining.
history-registration-apply = Quelqu’un a demandé un compte
history-registration-confirm = L’adresse e-mail d’une demande de compte a été confirmée
history-registration-approve = { $person } : demande de compte acceptée
history-registration-refuse = Une demande de compte a été refusée
history-registration-offer = { $person } : quelqu’un qui demande un compte doit dire si celui-ci est le sien
history-registration-send-again = Un message sur une demande de compte a été renvoyé
history-invitation-create = Une invitation a été envoyée
history-invitation-send-again = Une invitation a été renvoyée
history-invitation-withdraw = Une invitation a été retirée
history-invitation-accept = { $person } a accepté une invitation
history-invitation-claim = { $person } a demandé à utiliser une invitation envoyée à une autre adresse
history-invitation-allow = { $person } peut utiliser une invitation envoyée à une autre adresse
history-invitation-turn-down = { $person } ne peut pas utiliser une invitation envoyée à une autre adresse
history-group-request-create = { $person } a demandé à rejoindre { $group }
history-group-request-approve = { $person } : demande acceptée pour le groupe { $group }
history-group-request-refuse = { $person } : demande refusée pour le groupe { $group }
history-group-request-withdraw = { $person } ne demande plus à rejoindre { $group }

# Groups.
history-group-add-member = { $person } a rejoint { $group }
history-group-remove-member = { $person } a quitté { $group }
history-group-create = Le groupe { $group } a été créé
history-group-delete = Le groupe { $text } a été supprimé
history-group-update = Le groupe { $group } a été modifié
history-group-move = Un groupe a été déplacé : { $group }
history-group-add-manager = { $person } gère maintenant { $group }
history-group-remove-manager = { $person } ne gère plus { $group }
history-group-grant-role = Tous les membres du groupe { $group } ont reçu un rôle : { $role }
history-group-withdraw-role = Le groupe { $group } ne donne plus à ses membres le rôle : { $role }

# Applications.
history-client-create = L’application { $client } a été ajoutée
history-client-register = L’application { $client } a été déclarée
history-client-update = L’application { $client } a été modifiée
history-client-enable = L’application { $client } a été réactivée
history-client-disable = L’application { $client } a été suspendue
history-client-rotate-secret = L’application { $client } a un nouveau secret
history-client-set-token = L’application { $client } a un nouveau jeton de déclaration
history-client-end-tokens = L’application { $client } a perdu ses accès
history-client-delete = L’application { $client } a été supprimée
history-client-expire = Des applications que personne n’avait utilisées ont été supprimées
history-client-add-owner = { $person } gère l’application { $client }
history-client-remove-owner = { $person } ne gère plus l’application { $client }

# Signing in, and access.
history-session-start = { $person } a ouvert une session
history-session-sign-out = { $person } a fermé sa session
history-session-end = { $person } : une session a été fermée
history-sign-in-delayed = { $person } : trop de tentatives de connexion, les prochaines doivent attendre
history-sign-in-incomplete = { $person } a commencé à se connecter et doit d’abord faire autre chose
history-refused = Des tentatives de connexion ont été refusées
history-consent-give = { $person } a autorisé l’accès à { $client }
history-consent-remove = { $client } n’a plus accès au compte : { $person }
history-device-code-approve = { $person } a autorisé l’accès à { $client } sur un appareil
history-device-code-deny = { $person } a refusé l’accès à { $client } sur un appareil
history-device-code-delayed = { $person } a saisi trop de codes d’appareil erronés : les prochains doivent attendre
history-code-reuse = { $client } a perdu un accès, car son code a servi deux fois
history-device-code-reuse = { $client } a perdu un accès, car son code d’appareil a servi deux fois
history-refresh-reuse = { $client } a perdu un accès, car un ancien jeton a été réutilisé
history-refresh-revoke = { $client } : un accès a pris fin
history-token-revoke = Un jeton d’accès a été révoqué

# Access rules.
history-scope-create = Le scope { $text } a été ajouté
history-scope-update = Le scope { $text } a été modifié
history-scope-delete = Le scope { $text } a été supprimé
history-scope-policy-create = Une règle d’accès a été ajoutée
history-scope-policy-update = Une règle d’accès a été modifiée
history-scope-policy-delete = Une règle d’accès a été supprimée
history-exchange-policy-create = Une règle d’échange de jetons a été ajoutée
history-exchange-policy-delete = Une règle d’échange de jetons a été supprimée

# Rules of use.
history-rules-create = Il y a maintenant une charte d’utilisation
history-rules-update = La charte d’utilisation a été modifiée
history-rules-touch = Tout le monde doit signer de nouveau la charte d’utilisation
history-rules-delete = Il n’y a plus de charte d’utilisation
history-rules-sign = { $person } a signé la charte d’utilisation
history-rules-sign-for = { $person } : signature de la charte d’utilisation notée
history-rules-ask-again = { $person } doit signer de nouveau la charte d’utilisation

# The organisation.
history-realm-create = L’organisation a été créée
history-realm-restore = L’organisation a été restaurée à partir d’une sauvegarde
history-realm-update = Les réglages ont été modifiés
history-letter-set = Le texte d’un message a été modifié : { $text }
history-letter-reset = Un message a retrouvé son texte habituel : { $text }
history-realm-end-tokens = Tous les accès ont pris fin d’un coup
history-key-publish = Une nouvelle clé de signature a été publiée
history-key-activate = Une autre clé de signature est utilisée
history-key-import = Une clé de signature a été importée
history-key-allow-eddsa = Les applications peuvent utiliser des signatures EdDSA
history-key-retire = Une ancienne clé de signature n’est plus utilisée
history-key-withdraw = Une clé de signature a été retirée
history-vo-create = La VO { $text } a été créée
history-vo-update = La VO { $text } a été modifiée
history-vo-delete = La VO { $text } a été supprimée
history-vo-request-certificate = Un certificat a été demandé pour la VO { $text }
history-vo-import-signer = La VO { $text } a un nouveau certificat
history-vo-switch-signer = La VO { $text } signe avec un autre certificat
history-audit-retain = La durée de conservation de cet historique a changé
history-audit-erase = Le texte d’une entrée de cet historique a été effacé
history-message-retry = Un message est renvoyé
history-message-drop = Un message ne sera plus envoyé
history-restore-repeat = Une modification annulée par une restauration a été refaite
history-restore-signing-keys = Les clés de signature les plus récentes sont de nouveau utilisées après une restauration
history-restore-vo-signer = La VO { $text } a retrouvé son certificat le plus récent après une restauration

# Roles, as these sentences name them.
history-role-administrator = administration
history-role-reader = lecture
history-role-auditor = audit
history-role-people = administration des personnes
history-role-clients = administration des applications
history-role-manager = responsable du groupe { $group }

# An event without a sentence of its own, and one whose text was erased.
history-event = { $event } : { $object }
history-erased = Le texte de cette entrée a été effacé

# Who did it.
history-by = { $name }
history-by-unknown = Inconnu désormais
history-by-you = Vous
history-by-operator = { $name } (exploitant)
history-by-nobody = Quelqu’un sans session
history-by-itself = Automatique

# The page.
history-title = Historique
history-filter = Afficher
history-all = Tout
history-people = Personnes
history-groups = Groupes
history-applications = Applications
history-sessions = Connexions
history-settings = Réglages
history-narrow = Préciser
history-person = De qui s’agit-il ?
history-person-hint = Un nom d’utilisateur ou une adresse e-mail.
history-nobody = Personne n’a ce nom ou cette adresse. Pour un compte supprimé, indiquez son identifiant.
history-actor = Qui l’a fait ?
history-actor-hint = Une personne, ou l’identifiant d’une application.
history-since = Premier jour
history-day-hint = Par exemple 2027-01-31. Les jours sont comptés en UTC.
history-until = Dernier jour
history-no-day = Écrivez la date comme ceci : 2027-01-31.
history-search = Afficher ces entrées
history-reset = Tout afficher
history-what = Événement
history-who = Par
history-when = Quand
history-from = Depuis
history-nothing = Rien de tel ne s’est produit.
history-not-yet = Rien trouvé pour l’instant. « Suivant » cherche plus loin dans le passé.
history-idm-create = La source d’identité { $text } a été connectée
history-idm-update = Les réglages de { $text } ont été modifiés
history-idm-delete = La source d’identité { $text } a été supprimée
history-idm-add-key = Une clé SCIM a été créée pour { $text }
history-idm-remove-key = Une clé SCIM de { $text } a été retirée
history-idm-agree = { $text } a été autorisée à suspendre de nombreuses personnes à la fois
history-idm-sync = L’annuaire { $text } a été lu
history-idm-groups-missing = { $text } n’a indiqué aucun groupe de { $person }
history-idm-user-missing = { $text } ne connaît plus { $person }
history-idm-user-found = { $text } connaît de nouveau { $person }
history-user-import = Un accès de { $person } a été repris de l’ancien serveur
history-user-set-manager = Le compte de { $person } a été déplacé vers la source d’identité { $text }
history-idm-ambiguous = { $text } a envoyé un identifiant de { $person } avec celui d’une autre personne, et personne n’a été connecté
history-user-grant-app-role = { $person } a reçu le rôle { $text }
history-user-withdraw-app-role = Le rôle { $text } a été retiré à { $person }
history-group-grant-app-role = Les membres de { $group } ont reçu le rôle { $text }
history-group-withdraw-app-role = Le rôle { $text } a été retiré aux membres de { $group }
history-app-role-define = Le rôle { $text } a été créé ou modifié
history-app-role-delete = Le rôle { $text } a été supprimé
history-app-role-propose = Le rôle { $text } a été proposé pour { $person }
history-app-role-turn-down = Le rôle { $text } pour { $person } a été refusé
history-policy-set-save = Les politiques de { $client } ont été modifiées
history-receiver-set = Le destinataire { $text } a été créé ou modifié
history-receiver-delete = Le destinataire { $text } a été supprimé
history-receiver-switch-off = Le destinataire { $text } a été désactivé
history-receiver-switch-on = Le destinataire { $text } a été activé
history-review-create = La revue { $text } a commencé
history-review-answer = Un accès a été examiné dans la revue { $text }
history-review-extend = La revue { $text } a été prolongée
history-review-cancel = La revue { $text } a été annulée
history-review-hold = La revue { $text } attend une approbation
history-review-approve = Les retraits de la revue { $text } ont été approuvés
history-review-close = La revue { $text } est terminée
history-organisation-set = L’organisation de { $group } a été créée ou modifiée
history-organisation-delete = { $group } n’est plus une organisation
history-user-expire = Le compte de { $person } a expiré
history-group-expire-member = L’appartenance de { $person } à { $group } a expiré
history-group-start-member = L’appartenance de { $person } à { $group } a commencé
history-user-expire-role = Un rôle de { $person } a expiré : { $role }
history-user-expire-app-role = Le rôle { $text } de { $person } a expiré
history-user-start-app-role = Le rôle { $text } de { $person } a commencé
history-group-expire-role = Un rôle de { $group } a expiré : { $role }
history-group-expire-app-role = Le rôle { $text } de { $group } a expiré
history-group-start-app-role = Le rôle { $text } de { $group } a commencé
