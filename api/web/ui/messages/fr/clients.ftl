# The applications of an organisation.
applications-add = Ajouter une application
applications-search = Nom, identifiant ou adresse
applications-filter = Quelles applications
applications-all = Toutes
applications-only-suspended = Suspendues
applications-only-unused = Inutilisées depuis 90 jours
applications-only-registered = Déclarées par des membres
applications-only-approved = Autorisées pour tous
applications-count =
    { $count ->
        [0] Aucune application pour l’instant.
        [one] { $count } application
       *[other] { $count } applications
    }
applications-count-suspended =
    { $count ->
        [0] Aucune application n’est suspendue.
        [one] { $count } application suspendue
       *[other] { $count } applications suspendues
    }
applications-count-unused =
    { $count ->
        [0] Toutes les applications ont servi au cours des 90 derniers jours.
        [one] { $count } application inutilisée depuis 90 jours
       *[other] { $count } applications inutilisées depuis 90 jours
    }
applications-count-registered =
    { $count ->
        [0] Aucun membre n’a déclaré d’application.
        [one] { $count } application déclarée par un membre
       *[other] { $count } applications déclarées par des membres
    }
applications-count-approved =
    { $count ->
        [0] Aucune application n’est autorisée pour tous.
        [one] { $count } application autorisée pour tous
       *[other] { $count } applications autorisées pour tous
    }
applications-count-found =
    { $count ->
        [0] Aucune application n’a cela dans son nom, son identifiant ou son adresse.
        [one] { $count } application trouvée
       *[other] { $count } applications trouvées
    }
applications-too-many = Il y a plus d’applications que cette page ne peut en parcourir. L’API d’administration les donne toutes.
applications-name = Application
applications-what = Type
applications-where = Adresse
applications-used = Dernière utilisation
applications-never = jamais
applications-suspended = suspendue
applications-approved = autorisée pour tous
applications-website = Site web
applications-page = Page dans le navigateur
applications-program = Programme
applications-service = Service

applications-new = Nouvelle application
applications-learns = Que peut-elle savoir de ces personnes ?
applications-learns-name = Nom
applications-learns-name-groups = Nom et groupes
applications-learns-email = Adresse e-mail
applications-learns-groups = Groupes
applications-defaults = Demande l’accord de chacun · garde son accès pendant { $span } · aucun accès aux données
applications-create = Créer l’application
applications-create-hint = Vous pourrez ensuite copier son identifiant et son secret.
applications-made-title = Application créée
applications-made = { $name } : tout est prêt
applications-made-before = Cette application a déjà été créée, et son secret a été affiché à ce moment-là. S’il est perdu, créez-en un nouveau.
applications-next-website = Indiquez l’identifiant et le secret dans les réglages du site. Il trouve tout le reste à l’adresse { $discovery }
applications-next-page = Indiquez l’identifiant dans les réglages de la page ; elle n’a pas besoin de secret. Elle trouve tout le reste à l’adresse { $discovery }
applications-next-program = Indiquez l’identifiant dans les réglages du programme ; il n’a pas besoin de secret. Il trouve tout le reste à l’adresse { $discovery }
applications-next-service = Le service obtient ses jetons avec l’identifiant et le secret. Il trouve tout le reste à l’adresse { $discovery }

applications-change = Modifier
applications-save = Enregistrer
applications-saved = Enregistré.
applications-usual = Comme d’habitude
applications-wrong-span = Indiquez une durée comme 30m, 1h ou 7d.
applications-wrong-number = Indiquez un nombre entier.
applications-everybody = Autorisée pour tous
applications-everybody-hint = Elle accède à ces informations sans demander l’accord de personne. Seulement pour ce dont votre organisation répond ; les programmes installés sur les ordinateurs personnels continuent de demander.
applications-factor = Exige un second facteur
applications-factor-hint = Les personnes qui n’en ont pas en ajoutent un à la connexion. L’accès obtenu sans second facteur n’est pas renouvelé.
applications-role-audiences = Reçoit les rôles d’autres clients
applications-role-audiences-hint = Un identifiant de client par ligne, ou * pour tous. Un jeton destiné à un tel client porte les rôles que la personne y a.
applications-stays = Elle garde son accès en l’absence des personnes
applications-stays-hint = Elle reçoit un jeton de rafraîchissement (offline_access).
applications-policy = Sa politique de confidentialité
applications-policy-hint = Le lien s’affiche lorsqu’elle demande l’accès.
applications-terms = Ses conditions d’utilisation
applications-terms-hint = Le lien s’affiche lorsqu’elle demande l’accès.
applications-signed-out = Où peut-on aller après la déconnexion ?
applications-signed-out-hint = La documentation de l’application parle de post-logout redirect URI. Une adresse par ligne.
applications-told = Où elle est avertie d’une déconnexion
applications-told-hint = Son adresse https de déconnexion par canal arrière, si elle en a une.
applications-max-age = Après combien de temps faut-il se reconnecter ?
applications-max-age-hint = Par exemple 8h. Sinon, une connexion antérieure suffit.

applications-part-access = Autorisations
applications-scopes = Que peut-elle demander d’autre ?
applications-scopes-hint = Des scopes, un par ligne, par exemple storage.read:/observations.
applications-grant-code = On s’y connecte dans un navigateur
applications-grant-code-hint = authorization_code
applications-grant-refresh = Elle renouvelle ses jetons
applications-grant-refresh-hint = refresh_token
applications-grant-device = On s’y connecte avec un code qu’elle affiche
applications-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, pour les programmes sans navigateur
applications-grant-itself = Elle obtient des jetons pour elle-même
applications-grant-itself-hint = client_credentials
applications-grant-exchange = Elle échange des jetons que d’autres lui envoient
applications-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, dans les limites des règles d’accès
applications-grant-password = Elle demande elle-même le mot de passe
applications-grant-password-hint = password : elle apprend les mots de passe. Seulement pour d’anciens programmes qui ne savent pas faire autrement.
applications-up-scoping = Un jeton échangé peut donner plus de droits que le précédent
applications-up-scoping-hint = Sinon, les scopes du jeton envoyé sont la limite.
applications-introspection = Elle peut demander ce que vaut un jeton
applications-introspection-hint = Pour les services qui reçoivent des jetons d’autres applications (introspection).
applications-own-audience = Seulement pour les jetons qui lui sont destinés
applications-own-audience-hint = Elle n’apprend rien de tous les autres.
applications-rate = Combien de requêtes peut-elle faire par minute ?
applications-rate-hint = Vide : comme toutes les autres ici.

applications-part-tokens = Jetons
applications-access-life = Combien de temps durent les jetons d’accès ?
applications-access-life-hint = Par exemple 1h. Vide : comme pour toutes les autres ici.
applications-refresh-life = Combien de temps garde-t-elle son accès ?
applications-refresh-life-hint = C’est la durée des jetons de rafraîchissement, par exemple 30d. Vide : comme pour toutes les autres ici.
applications-id-life = Combien de temps durent les jetons d’identité ?
applications-id-life-hint = Par exemple 10m. Vide : comme pour toutes les autres ici.
applications-device-life = Combien de temps un code affiché par un appareil reste-t-il valable ?
applications-device-life-hint = Par exemple 10m. Vide : comme pour toutes les autres ici.
applications-reuse = Elle garde le même jeton de rafraîchissement
applications-reuse-hint = Sinon, elle en reçoit un nouveau à chaque fois, ce qui permet de repérer un jeton volé.
applications-clear = Les nouveaux jetons d’accès annulent les précédents
applications-clear-hint = Dès qu’elle les renouvelle.
applications-at-jwt = Les jetons d’accès suivent le format de la RFC 9068
applications-at-jwt-hint = Leur type est at+jwt, et ils indiquent toujours à qui ils sont destinés.
applications-auth-time = Les jetons d’identité indiquent toujours l’heure de connexion
applications-auth-time-hint = Dans le claim auth_time.
applications-alg = Avec quoi signer les jetons d’identité ?
applications-alg-hint = Toutes les applications comprennent RS256.
applications-alg-rs = RS256
applications-alg-es = ES256
applications-alg-ps = PS256

applications-part-proof = Comment elle prouve son identité
applications-method = Par quel moyen ?
applications-method-hint = La documentation de l’application parle de token endpoint authentication.
applications-method-basic = Un secret
applications-method-secret-jwt = Une signature avec son secret (client_secret_jwt)
applications-method-key = Une signature avec sa propre clé (private_key_jwt)
applications-method-none = Aucun : elle ne peut pas garder de secret (none)
applications-keys = Ses clés publiques
applications-keys-hint = Nécessaires pour signer avec sa propre clé : PEM, ou un JSON Web Key Set.
applications-pushes = Elle doit envoyer ses demandes à l’avance
applications-pushes-hint = Elle envoie elle-même chaque demande de connexion, pour que personne ne puisse la modifier dans le navigateur (PAR).
applications-signs = Elle doit signer ses demandes
applications-signs-hint = Les demandes de connexion ne comptent que si elles sont signées avec l’une de ses clés (JAR).
applications-dpop = Ses jetons ne valent qu’avec sa clé
applications-dpop-hint = Elle signe une preuve pour chaque requête (DPoP). Les services qui acceptent ses jetons doivent le vérifier.
applications-mtls = Ses jetons ne valent qu’avec son certificat
applications-mtls-hint = Elle présente le même certificat partout où elle utilise un jeton. Les services qui acceptent ses jetons doivent le vérifier.
applications-keys-at = Ou l’adresse où elle les publie
applications-keys-at-hint = Elle commence par https://.

applications-users =
    { $count ->
        [0] Personne ne l’utilise.
        [1] Une personne l’utilise.
       *[other] { $count } personnes l’utilisent.
    }
applications-users-many = Plus de { $count } personnes l’utilisent.
applications-suspend = Suspendre
applications-suspend-title = Suspendre { $name } ?
applications-suspend-words = Personne ne pourra l’utiliser jusqu’à sa réactivation. Chacun pourra alors reprendre où il en était.
applications-suspended-now = { $name } : application suspendue.
applications-resume = Réactiver
applications-resumed = { $name } : application réactivée.
applications-end-tokens = Mettre fin à son accès
applications-end-tokens-title = { $name } : mettre fin à tous ses accès actuels ?
applications-end-tokens-words = Il faudra s’y connecter de nouveau, et les programmes qui travaillent pour quelqu’un s’arrêteront d’ici là. Rien n’est supprimé.
applications-tokens-ended = { $name } : tous ses accès ont pris fin.
applications-delete = Supprimer l’application
applications-delete-title = Supprimer { $name } ?
applications-delete-words = Plus personne ne pourra s’y connecter. Son identifiant, son secret et ses réglages disparaissent définitivement. Pour l’arrêter un temps, suspendez-la.
applications-deleted = { $name } : application supprimée.
applications-secret-new = Nouveau secret
applications-secret-title = Un nouveau secret pour { $name } ?
applications-secret-words = L’ancien cessera aussitôt de fonctionner : personne ne pourra s’y connecter tant que le nouveau ne sera pas dans les réglages de l’application.
applications-secret-submit = Créer un nouveau secret
applications-secret-of = Le nouveau secret pour { $name }
applications-leaked = Quelqu’un d’autre connaît peut-être l’ancien
applications-leaked-hint = Dans ce cas, tous les accès accordés avec lui prennent fin aussi.
applications-no-secret = Cette application n’utilise pas de secret.
applications-owner-added = { $name } gère maintenant l’application.
applications-owner-removed = Cette personne ne gère plus l’application.
applications-owner-unknown = Personne n’a le nom d’utilisateur ou l’adresse e-mail « { $text } ».
applications-owners-many = Une application peut avoir { $count } responsables au plus. Retirez-en d’abord un.
applications-owner-has-many = Cette personne a { $count } applications, et c’est le maximum.
applications-owners-early = Les applications pourront avoir des responsables une fois la mise à niveau du cluster terminée.

application-page-suspended = Suspendue depuis le { $day }. Personne ne peut l’utiliser.
application-page-used = dernière utilisation le { $day }
application-page-never = jamais utilisée
application-page-registered = Un membre l’a déclarée pour son propre usage.
application-page-ends = Elle disparaîtra le { $day } si personne ne l’utilise d’ici là.
application-page-try = Essayer
application-page-access = Ce qu’elle peut faire, tel que chacun le lit
application-page-approved = Elle est autorisée pour tous : l’accord n’est demandé à personne.
application-page-configuration = Pour ses réglages
application-page-secret = créé le { $day }
application-page-lacks-secret = Elle n’a pas encore de secret, et ne peut connecter personne sans lui.
application-page-addresses = Adresses de retour
application-page-owners = Responsables
application-page-owners-hint = Les responsables modifient eux-mêmes ses réglages, sous « Vos applications ».
application-page-remove-owner = Retirer { $name }
application-page-add-owner = Nom d’utilisateur ou adresse e-mail
application-page-add-owner-submit = Ajouter
application-page-stop = L’arrêter
applications-saml = Site web avec SAML
applications-saml-new = Ajouter une application SAML
applications-saml-ours = Nos métadonnées, pour l’application
applications-saml-entity = Son identifiant d’entité
applications-saml-made = L’application est ajoutée. Donnez-lui maintenant nos métadonnées.
applications-saml-metadata = Ses métadonnées
applications-saml-metadata-hint = Collez le XML que l’application fournit. Il remplace les adresses et les certificats connus jusqu’ici.
applications-saml-name = Elle connaît les personnes par
applications-saml-name-hint = Le NameID des assertions. N’en choisissez un que si l’application en a besoin.
applications-saml-asked = Ce qu’elle demande
applications-saml-persistent = Un identifiant qui ne change jamais
applications-saml-transient = Un nouvel identifiant à chaque session
applications-saml-email = L’adresse e-mail vérifiée
applications-saml-username = Le nom d’utilisateur
applications-saml-attributes = Attributs
applications-saml-attributes-hint = Un par ligne, avec son claim, par exemple memberOf=groups. Vide : uid, mail, displayName, givenName, sn et isMemberOf.
applications-saml-encrypt = Chiffrer les assertions
applications-saml-encrypt-hint = Seule l’application peut alors les lire, pas le navigateur qui les transporte.
application-page-owner-blocked = Cette personne ne peut pas obtenir de jetons. L’application ne reçoit donc pas les scopes choisis par ses responsables.
applications-owner-scope = Scopes limités par ses responsables
applications-owner-scope-hint = Séparés par des espaces. Elle ne les reçoit pour elle-même que si chaque responsable est actif et y a droit.
applications-locked-fields = Champs que ses responsables ne peuvent pas modifier
applications-locked-fields-hint = Un par ligne. Supprimez une ligne pour déverrouiller ce champ.
