# The client form, and the page that shows a new client secret.
client-form-name = Name
client-form-name-hint = Users see this name when they sign in.
client-form-kind = Application type
client-form-web = Web application
client-form-web-hint = Runs on a server and has a secret
client-form-browser = Single-page application
client-form-browser-hint = Runs only in the browser
client-form-desktop = Native application
client-form-desktop-hint = Runs on a computer or a phone
client-form-service = Service
client-form-service-hint = Gets tokens for itself, without a user
client-form-addresses = Redirect URIs
client-form-addresses-hint = Where users return after signing in, also called callback URLs. One per line. The device flow needs none.
client-form-more = Receives name and email address · stays signed in
client-form-more-known = Scopes, home page and contacts
client-form-scope = Scopes
client-form-scope-hint = Separated by spaces. Leave empty for the default scopes.
client-form-home = Home page
client-form-home-hint = Linked from the consent page and from each user’s launcher.
client-form-contacts = Contacts
client-form-contacts-hint = Shown on the consent page. One email address per line.

client-form-needs-administrator = Only an administrator can make this change.
client-form-wrong-name = Write a name of at most 256 characters, without < and >.
client-form-no-address = Enter at least one redirect URI.
client-form-wrong-address = “{ $address }” is not a valid redirect URI. Use https:// and no #. Plain http is allowed only for localhost.
client-form-many-addresses = Write at most 100 addresses.
client-form-wrong-scope = This is no list of scopes, or only an administrator can allow them.
client-form-wrong-home = Write an address that begins with https://.
client-form-wrong-contacts = Write at most 100 lines, each of at most 254 characters.
client-form-wrong = This can't be saved: { $what }

client-form-secret-once = Copy the secret now: it is shown only this once.
client-form-id = Client ID
client-form-secret = Client secret
client-form-issuer = Issuer URL
client-form-done = Done
