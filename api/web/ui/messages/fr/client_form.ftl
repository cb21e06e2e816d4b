# The client form, and the page that shows a new client secret.
client-form-name = Nom
client-form-name-hint = Les utilisateurs voient ce nom à la connexion.
client-form-kind = Type d’application
client-form-web = Application web
client-form-web-hint = S’exécute sur un serveur et possède un secret
client-form-browser = Application monopage
client-form-browser-hint = S’exécute uniquement dans le navigateur
client-form-desktop = Application native
client-form-desktop-hint = S’exécute sur un ordinateur ou un téléphone
client-form-service = Service
client-form-service-hint = Obtient des jetons pour lui-même, sans utilisateur
client-form-addresses = URI de redirection
client-form-addresses-hint = Où les utilisateurs reviennent après la connexion (URL de rappel). Une par ligne. Le flux par code d’appareil n’en a pas besoin.
client-form-more = Reçoit le nom et l’adresse e-mail · reste connectée
client-form-more-known = Scopes, page d’accueil et contacts
client-form-scope = Scopes
client-form-scope-hint = Séparés par des espaces. Laissez vide pour les scopes par défaut.
client-form-home = Page d’accueil
client-form-home-hint = Liée depuis la page de consentement et l’accueil de chaque utilisateur.
client-form-contacts = Contacts
client-form-contacts-hint = Affichés sur la page de consentement. Une adresse e-mail par ligne.

client-form-needs-administrator = Seul un administrateur peut faire cette modification.
client-form-wrong-name = Écrivez un nom de 256 caractères au plus, sans < ni >.
client-form-no-address = Saisissez au moins une URI de redirection.
client-form-wrong-address = « { $address } » n’est pas une URI de redirection valide. Utilisez https:// et aucun #. http n’est permis que pour localhost.
client-form-many-addresses = Indiquez 100 adresses au plus.
client-form-wrong-scope = Ce n’est pas une liste de scopes, ou seul un administrateur peut les autoriser.
client-form-wrong-home = L’adresse doit commencer par https://.
client-form-wrong-contacts = Indiquez 100 lignes au plus, de 254 caractères chacune au plus.
client-form-wrong = Impossible d’enregistrer : { $what }

client-form-secret-once = Copiez le secret maintenant : il n’est affiché que cette fois.
client-form-id = ID client
client-form-secret = Secret client
client-form-issuer = URL de l’émetteur
client-form-done = Terminé
