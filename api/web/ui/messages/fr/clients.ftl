# Client administration.
clients-add = Ajouter une application
clients-search = Nom, ID client ou URL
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
clients-only-registered = Auto-enregistrées
clients-only-approved = Sans page de consentement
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
clients-where = Hôte
clients-used = Dernière utilisation
clients-never = Jamais
clients-suspended = Suspendue
clients-approved = Sans page de consentement
clients-website = Application web
clients-page = Application monopage
clients-program = Application native
clients-service = Service

clients-new = Nouvelle application
clients-learns = Informations reçues sur l’utilisateur
clients-learns-name = Nom complet et nom d’utilisateur
clients-learns-name-groups = Nom complet, nom d’utilisateur et groupes
clients-learns-email = Adresse e-mail
clients-learns-groups = Groupes
clients-defaults = Demande le consentement · exige PKCE · garde son accès pendant { $duration }
clients-create = Créer l’application
clients-create-hint = Vous recevrez ensuite ses identifiants et les paramètres à coller.
clients-created-title = Application créée
clients-created = L’application { $name } est prête
clients-created-before = Cette application a déjà été créée, et son secret a été affiché à ce moment-là. S’il est perdu, créez-en un nouveau.

clients-save = Enregistrer
clients-saved = Enregistré.
clients-usual = Par défaut
clients-wrong-span = Indiquez une durée comme 30m, 1h ou 7d.
clients-wrong-number = Indiquez un nombre entier.
clients-all-users = Ignorer la page de consentement
clients-all-users-hint = Uniquement pour les applications de confiance. Les applications natives demandent toujours.
clients-factor = Exiger l’authentification multifacteur
clients-factor-hint = Les utilisateurs sans second facteur en ajoutent un à la connexion. Les jetons émis sans lui ne sont pas renouvelés.
clients-role-audiences = Reçoit les rôles d’autres clients
clients-role-audiences-hint = Un jeton destiné à l’une de ces applications porte les rôles que l’utilisateur y a. Saisissez * pour toutes les applications.
clients-stays = Autoriser l’accès hors ligne
clients-stays-hint = Elle reçoit un jeton de rafraîchissement (offline_access).
clients-policy = URL de la politique de confidentialité
clients-policy-hint = Liée depuis la page de consentement.
clients-terms = URL des conditions d’utilisation
clients-signed-out = URI de redirection après déconnexion
clients-signed-out-hint = Où les utilisateurs peuvent revenir après la déconnexion. Une par ligne.
clients-told = URL de déconnexion back-channel
clients-told-hint = L’application y est avertie quand un utilisateur se déconnecte.
clients-max-age = Ancienneté maximale de l’authentification
clients-max-age-hint = Par exemple 8h. Sinon, une connexion antérieure suffit.

clients-part-access = Scopes et types d’autorisation
clients-scopes = Scopes supplémentaires
clients-scopes-hint = Des scopes, un par ligne, par exemple storage.read:/observations.
clients-grant-code = Flux par code d’autorisation
clients-grant-code-hint = Les utilisateurs se connectent dans un navigateur.
clients-grant-refresh = Flux par jeton d’actualisation
clients-grant-refresh-hint = L’application renouvelle ses jetons.
clients-grant-device = Flux par code d’appareil
clients-grant-device-hint = Pour les programmes sans navigateur.
clients-grant-itself = Flux par identifiants client
clients-grant-itself-hint = L’application obtient des jetons pour elle-même.
clients-grant-exchange = Échange de jetons
clients-grant-exchange-hint = Dans la limite des politiques d’échange.
clients-grant-password = Flux par mot de passe
clients-grant-password-hint = password : elle apprend les mots de passe. Seulement pour d’anciens programmes qui ne savent pas faire autrement.
clients-up-scoping = Autoriser plus de scopes lors d’un échange
clients-up-scoping-hint = Sinon, les scopes du jeton envoyé sont la limite.
clients-introspection = Autoriser l’introspection des jetons
clients-introspection-hint = Pour les services qui reçoivent des jetons d’autres applications (introspection).
clients-own-audience = N’inspecter que les jetons de sa propre audience
clients-own-audience-hint = Elle n’apprend rien de tous les autres.
clients-staleness = Âge maximal des données pour l’inspection et les décisions
clients-staleness-hint = Pour les applications d’un site distant, par exemple 30s et au plus 5m. Un jeton révoqué peut être accepté pendant cette durée. Si le champ est vide, les données sont toujours à jour.
clients-rate = Requêtes par minute
clients-rate-hint = Laissez vide pour la valeur par défaut.

clients-part-tokens = Paramètres des jetons
clients-access-life = Durée de vie des jetons d’accès
clients-refresh-life = Durée de vie des jetons d’actualisation
clients-id-life = Durée de vie des jetons d’identité
clients-device-life = Durée de vie des codes d’appareil
clients-reuse = Réutiliser les jetons d’actualisation
clients-reuse-hint = Sinon, elle en reçoit un nouveau à chaque fois, ce qui permet de repérer un jeton volé.
clients-clear = Révoquer les anciens jetons d’accès au renouvellement
clients-clear-hint = Dès qu’elle les renouvelle.
clients-at-jwt = Les jetons d’accès suivent le format de la RFC 9068
clients-at-jwt-hint = Leur type est at+jwt, et ils indiquent toujours à qui ils sont destinés.
clients-auth-time = Toujours inclure l’heure de connexion dans les jetons d’identité
clients-auth-time-hint = Dans le claim auth_time.
clients-alg = Algorithme de signature des jetons d’identité
clients-alg-hint = Toutes les applications comprennent RS256.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = Authentification du client
clients-method = Méthode d’authentification
clients-method-hint = La documentation de l’application parle de token endpoint authentication.
clients-method-basic = Secret client
clients-method-secret-jwt = Une signature avec son secret (client_secret_jwt)
clients-method-key = Une signature avec sa propre clé (private_key_jwt)
clients-method-none = Aucune (client public)
clients-keys = Clés publiques
clients-keys-hint = Nécessaires pour signer avec sa propre clé : PEM, ou un JSON Web Key Set.
clients-pushes = Exiger des requêtes d’autorisation poussées
clients-pushes-hint = Elle envoie elle-même chaque demande de connexion, pour que personne ne puisse la modifier dans le navigateur (PAR).
clients-signs = Exiger des objets de requête signés
clients-signs-hint = Les demandes de connexion ne comptent que si elles sont signées avec l’une de ses clés (JAR).
clients-dpop = Lier les jetons à une clé (DPoP)
clients-dpop-hint = Elle signe une preuve pour chaque requête (DPoP). Les services qui acceptent ses jetons doivent le vérifier.
clients-mtls = Lier les jetons à un certificat (mTLS)
clients-mtls-hint = Elle présente le même certificat partout où elle utilise un jeton. Les services qui acceptent ses jetons doivent le vérifier.
clients-keys-at = URL JWKS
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
clients-suspend-text = Bloque les connexions et les jetons jusqu’à sa réactivation.
clients-suspended-now = { $name } : application suspendue.
clients-resume = Réactiver
clients-resumed = { $name } : application réactivée.
clients-end-tokens = Révoquer tous les jetons
clients-end-tokens-title = Révoquer tous les jetons de { $name } ?
clients-end-tokens-text = Ses utilisateurs devront se reconnecter, et leurs tâches s’arrêtent d’ici là.
clients-tokens-ended = Tous les jetons de { $name } sont révoqués.
clients-delete = Supprimer l’application
clients-delete-title = Supprimer { $name } ?
clients-delete-text = Supprime ses paramètres, secrets, rôles, claims et politiques. Cette action est irréversible.
clients-deleted = { $name } : application supprimée.
clients-secret-new = Nouveau secret
clients-secret-title = Un nouveau secret pour { $name } ?
clients-secret-text = Dès que l’ancien secret expire, les connexions échouent tant que l’application n’a pas le nouveau.
clients-secret-submit = Générer le secret
clients-secret-of = Le nouveau secret pour { $name }
clients-leaked = L’ancien secret a peut-être fuité
clients-leaked-hint = Le révoque immédiatement, ainsi que tous les jetons de l’application.
clients-no-secret = Cette application n’utilise pas de secret.
clients-owner-added = { $name } est maintenant propriétaire.
clients-owner-removed = Le propriétaire est retiré.
clients-owner-unknown = Aucun utilisateur n’a le nom ou l’adresse e-mail « { $text } ».
clients-owners-many = Une application peut avoir { $count } responsables au plus. Retirez-en d’abord un.
clients-owner-has-many = Cette personne a { $count } applications, et c’est le maximum.
clients-owners-early = Les applications pourront avoir des responsables une fois la mise à niveau du cluster terminée.

client-page-page-suspended = Suspendue depuis le { $day }. Personne ne peut l’utiliser.
client-page-page-used = Dernière utilisation le { $day }.
client-page-page-never = Aucune utilisation enregistrée.
client-page-page-registered = Elle a été enregistrée dynamiquement.
client-page-page-ends = Elle disparaîtra le { $day } si personne ne l’utilise d’ici là.
client-page-page-access = Autorisations vues par les utilisateurs
client-page-page-approved = Le consentement n’est pas demandé.
client-page-page-lacks-secret = Elle n’a pas encore de secret, et ne peut connecter personne sans lui.
client-page-page-owners = Propriétaires
client-page-page-owners-hint = Les propriétaires peuvent modifier ses paramètres depuis leur compte.
client-page-page-remove-owner = Retirer { $name }
client-page-page-add-owner = Nouveau propriétaire
client-page-page-add-owner-submit = Ajouter
client-page-page-stop = Zone de danger
clients-saml = Application SAML
clients-saml-new = Ajouter une application SAML
clients-saml-ours = Métadonnées du fournisseur d’identité
clients-saml-entity = Entity ID du fournisseur de service
clients-saml-created = L’application est ajoutée. Donnez-lui maintenant nos métadonnées.
clients-saml-metadata = Métadonnées du fournisseur de service
clients-saml-metadata-new-hint = Si l’application n’a pas d’URL de métadonnées, collez ici son XML de métadonnées.
clients-saml-metadata-hint = Collez le XML que l’application fournit. Il remplace les adresses et les certificats connus jusqu’ici. Si le champ reste vide, une application existante garde ses métadonnées.
clients-saml-name = Format du NameID
clients-saml-name-hint = Le NameID des assertions. N’en choisissez un que si l’application en a besoin.
clients-saml-asked = Selon la demande
clients-saml-persistent = Persistant
clients-saml-transient = Transitoire
clients-saml-email = Adresse e-mail vérifiée
clients-saml-username = Nom d’utilisateur
clients-saml-attributes = Attributs
clients-saml-attributes-hint = Un par ligne, avec son claim, par exemple memberOf=groups. Vide : uid, mail, displayName, givenName, sn, isMemberOf, eduPersonEntitlement et eduPersonAssurance.
clients-saml-encrypt = Chiffrer les assertions
clients-saml-encrypt-hint = Seule l’application peut alors les lire, pas le navigateur qui les transporte.
clients-saml-minimum = Traiter la demande d’un mot de passe comme un minimum
clients-saml-minimum-hint = Beaucoup d’applications demandent par défaut une connexion par mot de passe. Cette option admet aussi les utilisateurs connectés autrement, par exemple avec une clé d’accès.
client-page-page-owner-blocked = Cette personne ne peut pas obtenir de jetons. L’application ne reçoit donc pas les scopes choisis par ses responsables.
clients-owner-scope = Scopes limités par ses responsables
clients-owner-scope-hint = Séparés par des espaces. Elle ne les reçoit pour elle-même que si chaque responsable est actif et y a droit.
clients-locked-fields = Champs que ses responsables ne peuvent pas modifier
clients-locked-fields-hint = Un par ligne. Supprimez une ligne pour déverrouiller ce champ.
clients-saml-metadata-url = URL des métadonnées
clients-saml-metadata-url-hint = Les métadonnées sont récupérées ici toutes les heures et remplacent celles que vous collez.
clients-saml-entity-hint = Ce champ et le suivant servent aux applications sans métadonnées.
clients-saml-acs = URL du service consommateur d’assertions (ACS)
clients-saml-certificate = Certificat de signature (PEM)
clients-saml-sha256 = Empreinte SHA-256
clients-saml-sha1 = Empreinte SHA-1
clients-saml-certificate-expires = Le certificat SAML de l’application expire le { $day }.
clients-saml-refresh-failed = Les métadonnées n’ont pas pu être actualisées, la dernière version reste utilisée : { $reason }
clients-saml-unknown-claim = Un attribut n’est jamais envoyé, car aucune revendication ne s’appelle { $claim }.
clients-saml-suggested-claim = Associez plutôt une revendication telle que { $claim }.
clients-saml-missing-scope = Un attribut n’est jamais envoyé, car l’application n’a pas la portée { $scope }.
clients-saml-custom-uris = Les URI de redirection diffèrent des métadonnées et seront remplacées quand celles-ci changeront.
