# Client administration.
clients-add = Ajouter une application
clients-search = Nom, identifiant ou adresse
client-list-empty = Les applications apparaissent ici
client-list-empty-detail = Sites, programmes et services qui utilisent ce domaine pour la connexion.
client-list-no-match = Aucune application correspondante
client-list-show-all = Afficher toutes les applications
client-list-status = État
client-list-active = Active
clients-filter = Quelles applications
clients-all = Toutes
clients-only-suspended = Suspendues
clients-only-unused = Inutilisées depuis 90 jours
clients-only-registered = Déclarées par des membres
clients-only-approved = Autorisées pour tous
clients-count =
    { $count ->
        [0] Aucune application pour l’instant.
        [one] { $count } application
       *[other] { $count } applications
    }
clients-count-suspended =
    { $count ->
        [0] Aucune application n’est suspendue.
        [one] { $count } application suspendue
       *[other] { $count } applications suspendues
    }
clients-count-unused =
    { $count ->
        [0] Toutes les applications ont servi au cours des 90 derniers jours.
        [one] { $count } application inutilisée depuis 90 jours
       *[other] { $count } applications inutilisées depuis 90 jours
    }
clients-count-registered =
    { $count ->
        [0] Aucun membre n’a déclaré d’application.
        [one] { $count } application déclarée par un membre
       *[other] { $count } applications déclarées par des membres
    }
clients-count-approved =
    { $count ->
        [0] Aucune application n’est autorisée pour tous.
        [one] { $count } application autorisée pour tous
       *[other] { $count } applications autorisées pour tous
    }
clients-count-found =
    { $count ->
        [0] Aucune application n’a cela dans son nom, son identifiant ou son adresse.
        [one] { $count } application trouvée
       *[other] { $count } applications trouvées
    }
clients-too-many = Plus de { $number } applications
clients-name = Application
clients-what = Type
clients-where = Adresse
clients-used = Dernière utilisation
clients-never = jamais
clients-suspended = suspendue
clients-approved = autorisée pour tous
clients-website = Site web
clients-page = Page dans le navigateur
clients-program = Programme
clients-service = Service

clients-new = Nouvelle application
clients-learns = Que peut-elle savoir de ces personnes ?
clients-learns-name = Nom
clients-learns-name-groups = Nom et groupes
clients-learns-email = Adresse e-mail
clients-learns-groups = Groupes
clients-defaults = Demande l’accord de chacun · garde son accès pendant { $duration } · aucun accès aux données
clients-create = Créer l’application
clients-create-hint = Vous pourrez ensuite copier son identifiant et son secret.
clients-created-title = Application créée
clients-created = { $name } : tout est prêt
clients-created-before = Cette application a déjà été créée, et son secret a été affiché à ce moment-là. S’il est perdu, créez-en un nouveau.
clients-next-website = Indiquez l’identifiant et le secret dans les réglages du site. Il trouve tout le reste à l’adresse { $discovery }
clients-next-page = Indiquez l’identifiant dans les réglages de la page ; elle n’a pas besoin de secret. Elle trouve tout le reste à l’adresse { $discovery }
clients-next-program = Indiquez l’identifiant dans les réglages du programme ; il n’a pas besoin de secret. Il trouve tout le reste à l’adresse { $discovery }
clients-next-service = Le service obtient ses jetons avec l’identifiant et le secret. Il trouve tout le reste à l’adresse { $discovery }

clients-change = Modifier
clients-save = Enregistrer
clients-saved = Enregistré.
clients-usual = Comme d’habitude
clients-wrong-span = Indiquez une durée comme 30m, 1h ou 7d.
clients-wrong-number = Indiquez un nombre entier.
clients-all-users = Autorisée pour tous
clients-all-users-hint = Elle accède à ces informations sans demander l’accord de personne. Seulement pour ce dont votre organisation répond ; les programmes installés sur les ordinateurs personnels continuent de demander.
clients-factor = Exige un second facteur
clients-factor-hint = Les personnes qui n’en ont pas en ajoutent un à la connexion. L’accès obtenu sans second facteur n’est pas renouvelé.
clients-role-audiences = Reçoit les rôles d’autres clients
clients-role-audiences-hint = Un identifiant de client par ligne, ou * pour tous. Un jeton destiné à un tel client porte les rôles que la personne y a.
clients-stays = Elle garde son accès en l’absence des personnes
clients-stays-hint = Elle reçoit un jeton de rafraîchissement (offline_access).
clients-policy = Sa politique de confidentialité
clients-policy-hint = Le lien s’affiche lorsqu’elle demande l’accès.
clients-terms = Ses conditions d’utilisation
clients-terms-hint = Le lien s’affiche lorsqu’elle demande l’accès.
clients-signed-out = Où peut-on aller après la déconnexion ?
clients-signed-out-hint = La documentation de l’application parle de post-logout redirect URI. Une adresse par ligne.
clients-told = Où elle est avertie d’une déconnexion
clients-told-hint = Son adresse https de déconnexion par canal arrière, si elle en a une.
clients-max-age = Après combien de temps faut-il se reconnecter ?
clients-max-age-hint = Par exemple 8h. Sinon, une connexion antérieure suffit.

clients-part-access = Autorisations
clients-scopes = Que peut-elle demander d’autre ?
clients-scopes-hint = Des scopes, un par ligne, par exemple storage.read:/observations.
clients-grant-code = On s’y connecte dans un navigateur
clients-grant-code-hint = authorization_code
clients-grant-refresh = Elle renouvelle ses jetons
clients-grant-refresh-hint = refresh_token
clients-grant-device = On s’y connecte avec un code qu’elle affiche
clients-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, pour les programmes sans navigateur
clients-grant-itself = Elle obtient des jetons pour elle-même
clients-grant-itself-hint = client_credentials
clients-grant-exchange = Elle échange des jetons que d’autres lui envoient
clients-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, dans les limites des règles d’accès
clients-grant-password = Elle demande elle-même le mot de passe
clients-grant-password-hint = password : elle apprend les mots de passe. Seulement pour d’anciens programmes qui ne savent pas faire autrement.
clients-up-scoping = Un jeton échangé peut donner plus de droits que le précédent
clients-up-scoping-hint = Sinon, les scopes du jeton envoyé sont la limite.
clients-introspection = Elle peut demander ce que vaut un jeton
clients-introspection-hint = Pour les services qui reçoivent des jetons d’autres applications (introspection).
clients-own-audience = Seulement pour les jetons qui lui sont destinés
clients-own-audience-hint = Elle n’apprend rien de tous les autres.
clients-rate = Combien de requêtes peut-elle faire par minute ?
clients-rate-hint = Vide : comme toutes les autres ici.

clients-part-tokens = Jetons
clients-access-life = Combien de temps durent les jetons d’accès ?
clients-access-life-hint = Par exemple 1h. Vide : comme pour toutes les autres ici.
clients-refresh-life = Combien de temps garde-t-elle son accès ?
clients-refresh-life-hint = C’est la durée des jetons de rafraîchissement, par exemple 30d. Vide : comme pour toutes les autres ici.
clients-id-life = Combien de temps durent les jetons d’identité ?
clients-id-life-hint = Par exemple 10m. Vide : comme pour toutes les autres ici.
clients-device-life = Combien de temps un code affiché par un appareil reste-t-il valable ?
clients-device-life-hint = Par exemple 10m. Vide : comme pour toutes les autres ici.
clients-reuse = Elle garde le même jeton de rafraîchissement
clients-reuse-hint = Sinon, elle en reçoit un nouveau à chaque fois, ce qui permet de repérer un jeton volé.
clients-clear = Les nouveaux jetons d’accès annulent les précédents
clients-clear-hint = Dès qu’elle les renouvelle.
clients-at-jwt = Les jetons d’accès suivent le format de la RFC 9068
clients-at-jwt-hint = Leur type est at+jwt, et ils indiquent toujours à qui ils sont destinés.
clients-auth-time = Les jetons d’identité indiquent toujours l’heure de connexion
clients-auth-time-hint = Dans le claim auth_time.
clients-alg = Avec quoi signer les jetons d’identité ?
clients-alg-hint = Toutes les applications comprennent RS256.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = Comment elle prouve son identité
clients-method = Par quel moyen ?
clients-method-hint = La documentation de l’application parle de token endpoint authentication.
clients-method-basic = Un secret
clients-method-secret-jwt = Une signature avec son secret (client_secret_jwt)
clients-method-key = Une signature avec sa propre clé (private_key_jwt)
clients-method-none = Aucun : elle ne peut pas garder de secret (none)
clients-keys = Ses clés publiques
clients-keys-hint = Nécessaires pour signer avec sa propre clé : PEM, ou un JSON Web Key Set.
clients-pushes = Elle doit envoyer ses demandes à l’avance
clients-pushes-hint = Elle envoie elle-même chaque demande de connexion, pour que personne ne puisse la modifier dans le navigateur (PAR).
clients-signs = Elle doit signer ses demandes
clients-signs-hint = Les demandes de connexion ne comptent que si elles sont signées avec l’une de ses clés (JAR).
clients-dpop = Ses jetons ne valent qu’avec sa clé
clients-dpop-hint = Elle signe une preuve pour chaque requête (DPoP). Les services qui acceptent ses jetons doivent le vérifier.
clients-mtls = Ses jetons ne valent qu’avec son certificat
clients-mtls-hint = Elle présente le même certificat partout où elle utilise un jeton. Les services qui acceptent ses jetons doivent le vérifier.
clients-keys-at = Ou l’adresse où elle les publie
clients-keys-at-hint = Elle commence par https://.

clients-users =
    { $count ->
        [0] Personne ne l’utilise.
        [1] Une personne l’utilise.
       *[other] { $count } personnes l’utilisent.
    }
clients-users-many = Plus de { $count } personnes l’utilisent.
clients-suspend = Suspendre
clients-suspend-title = Suspendre { $name } ?
clients-suspend-text = Personne ne pourra l’utiliser jusqu’à sa réactivation. Chacun pourra alors reprendre où il en était.
clients-suspended-now = { $name } : application suspendue.
clients-resume = Réactiver
clients-resumed = { $name } : application réactivée.
clients-end-tokens = Mettre fin à son accès
clients-end-tokens-title = { $name } : mettre fin à tous ses accès actuels ?
clients-end-tokens-text = Il faudra s’y connecter de nouveau, et les programmes qui travaillent pour quelqu’un s’arrêteront d’ici là. Rien n’est supprimé.
clients-tokens-ended = { $name } : tous ses accès ont pris fin.
clients-delete = Supprimer l’application
clients-delete-title = Supprimer { $name } ?
clients-delete-text = Plus personne ne pourra s’y connecter. Son identifiant, son secret et ses réglages disparaissent définitivement. Pour l’arrêter un temps, suspendez-la.
clients-deleted = { $name } : application supprimée.
clients-secret-new = Nouveau secret
clients-secret-title = Un nouveau secret pour { $name } ?
clients-secret-text = L’ancien cessera aussitôt de fonctionner : personne ne pourra s’y connecter tant que le nouveau ne sera pas dans les réglages de l’application.
clients-secret-submit = Créer un nouveau secret
clients-secret-of = Le nouveau secret pour { $name }
clients-leaked = Quelqu’un d’autre connaît peut-être l’ancien
clients-leaked-hint = Dans ce cas, tous les accès accordés avec lui prennent fin aussi.
clients-no-secret = Cette application n’utilise pas de secret.
clients-owner-added = { $name } gère maintenant l’application.
clients-owner-removed = Cette personne ne gère plus l’application.
clients-owner-unknown = Personne n’a le nom d’utilisateur ou l’adresse e-mail « { $text } ».
clients-owners-many = Une application peut avoir { $count } responsables au plus. Retirez-en d’abord un.
clients-owner-has-many = Cette personne a { $count } applications, et c’est le maximum.
clients-owners-early = Les applications pourront avoir des responsables une fois la mise à niveau du cluster terminée.

client-page-page-suspended = Suspendue depuis le { $day }. Personne ne peut l’utiliser.
client-page-page-used = dernière utilisation le { $day }
client-page-page-never = jamais utilisée
client-page-page-registered = Un membre l’a déclarée pour son propre usage.
client-page-page-ends = Elle disparaîtra le { $day } si personne ne l’utilise d’ici là.
client-page-page-try = Essayer
client-page-page-access = Ce qu’elle peut faire, tel que chacun le lit
client-page-page-approved = Elle est autorisée pour tous : l’accord n’est demandé à personne.
client-page-page-configuration = Pour ses réglages
client-page-page-secret = créé le { $day }
client-page-page-lacks-secret = Elle n’a pas encore de secret, et ne peut connecter personne sans lui.
client-page-page-addresses = Adresses de retour
client-page-page-owners = Responsables
client-page-page-owners-hint = Les responsables modifient eux-mêmes ses réglages, sous « Vos applications ».
client-page-page-remove-owner = Retirer { $name }
client-page-page-add-owner = Nom d’utilisateur ou adresse e-mail
client-page-page-add-owner-submit = Ajouter
client-page-page-stop = L’arrêter
clients-saml = Site web avec SAML
clients-saml-new = Ajouter une application SAML
clients-saml-ours = Nos métadonnées, pour l’application
clients-saml-entity = Son identifiant d’entité
clients-saml-created = L’application est ajoutée. Donnez-lui maintenant nos métadonnées.
clients-saml-metadata = Ses métadonnées
clients-saml-metadata-hint = Collez le XML que l’application fournit. Il remplace les adresses et les certificats connus jusqu’ici.
clients-saml-name = Elle connaît les personnes par
clients-saml-name-hint = Le NameID des assertions. N’en choisissez un que si l’application en a besoin.
clients-saml-asked = Ce qu’elle demande
clients-saml-persistent = Un identifiant qui ne change jamais
clients-saml-transient = Un nouvel identifiant à chaque session
clients-saml-email = L’adresse e-mail vérifiée
clients-saml-username = Le nom d’utilisateur
clients-saml-attributes = Attributs
clients-saml-attributes-hint = Un par ligne, avec son claim, par exemple memberOf=groups. Vide : uid, mail, displayName, givenName, sn et isMemberOf.
clients-saml-encrypt = Chiffrer les assertions
clients-saml-encrypt-hint = Seule l’application peut alors les lire, pas le navigateur qui les transporte.
client-page-page-owner-blocked = Cette personne ne peut pas obtenir de jetons. L’application ne reçoit donc pas les scopes choisis par ses responsables.
clients-owner-scope = Scopes limités par ses responsables
clients-owner-scope-hint = Séparés par des espaces. Elle ne les reçoit pour elle-même que si chaque responsable est actif et y a droit.
clients-locked-fields = Champs que ses responsables ne peuvent pas modifier
clients-locked-fields-hint = Un par ligne. Supprimez une ligne pour déverrouiller ce champ.
