# Client administration.
clients-add = Add an application
clients-search = Name, id or address
client-list-empty = Applications appear here
client-list-empty-detail = Websites, programs and services that use this realm to sign users in.
client-list-no-match = No matching applications
client-list-show-all = Show all applications
client-list-status = Status
client-list-active = Active
clients-filter = Which applications
clients-all = All
clients-only-suspended = Suspended
clients-only-unused = Unused for 90 days
clients-only-registered = Registered by people
clients-only-approved = Approved for everybody
clients-count = { $count ->
    [0] No application yet.
    [one] 1 application
   *[other] { $count } applications
}
clients-count-suspended = { $count ->
    [0] No application is suspended.
    [one] 1 suspended application
   *[other] { $count } suspended applications
}
clients-count-unused = { $count ->
    [0] Every application was used in the last 90 days.
    [one] 1 application was not used for 90 days
   *[other] { $count } applications were not used for 90 days
}
clients-count-registered = { $count ->
    [0] Nobody registered an application.
    [one] 1 application that somebody registered
   *[other] { $count } applications that people registered
}
clients-count-approved = { $count ->
    [0] No application is approved for everybody.
    [one] 1 application is approved for everybody
   *[other] { $count } applications are approved for everybody
}
clients-count-found = { $count ->
    [0] No application has this in its name, id or address.
    [one] 1 application found
   *[other] { $count } applications found
}
clients-too-many = More than { $number } applications
clients-name = Application
clients-what = What it is
clients-where = Where
clients-used = Last used
clients-never = never
clients-suspended = suspended
clients-approved = approved for everybody
clients-website = Website
clients-page = Page in the browser
clients-program = Program
clients-service = Service

clients-new = New application
clients-learns = What may it learn about them?
clients-learns-name = Name
clients-learns-name-groups = Name and groups
clients-learns-email = E-mail address
clients-learns-groups = Groups
clients-defaults = Asks people before it learns anything · keeps its access for { $duration } · no access to data
clients-create = Create application
clients-create-hint = Then you get its id and its secret to copy.
clients-created-title = Application created
clients-created = { $name } can be used now
clients-created-before = This application was created before, and its secret was shown then. If it is lost, make a new one.
clients-next-website = Put the id and the secret into the website's settings. It finds everything else at { $discovery }
clients-next-page = Put the id into the page's settings; it needs no secret. It finds everything else at { $discovery }
clients-next-program = Put the id into the program's settings; it needs no secret. It finds everything else at { $discovery }
clients-next-service = The service gets its tokens with the id and the secret. It finds everything else at { $discovery }

clients-change = Change
clients-save = Save
clients-saved = Saved.
clients-usual = As usual
clients-wrong-span = Write a time such as 30m, 1h or 7d.
clients-wrong-number = Write a whole number.
clients-all-users = Approved for everybody
clients-all-users-hint = Nobody is asked before it learns this. Only for what your organisation vouches for; programs on people's own computers go on asking.
clients-factor = Requires a second factor
clients-factor-hint = People who have none add one when they sign in to it. Access that it got without one is not renewed.
clients-role-audiences = Gets the roles of other clients
clients-role-audiences-hint = One client ID per line, or * for all. A token with such a client as its audience carries the user’s roles there.
clients-stays = It keeps its access while people are away
clients-stays-hint = It gets a refresh token (offline_access).
clients-policy = Its privacy policy
clients-policy-hint = People find the link when it asks them for access.
clients-terms = Its terms of service
clients-terms-hint = People find the link when it asks them for access.
clients-signed-out = Where may people go after signing out?
clients-signed-out-hint = The application's own guide calls it post-logout redirect URI. Write one on each line.
clients-told = Where it is told that somebody signed out
clients-told-hint = Its https address for back-channel logout, if it has one.
clients-max-age = After which time do people sign in again?
clients-max-age-hint = Such as 8h. Without it, an earlier sign-in is enough.

clients-part-access = Permissions
clients-scopes = What else may it ask for?
clients-scopes-hint = Scopes, one on each line, such as storage.read:/observations.
clients-grant-code = People sign in to it in a browser
clients-grant-code-hint = authorization_code
clients-grant-refresh = It renews its tokens
clients-grant-refresh-hint = refresh_token
clients-grant-device = People sign in by a code that it shows
clients-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, for programs without a browser
clients-grant-itself = It gets tokens for itself
clients-grant-itself-hint = client_credentials
clients-grant-exchange = It exchanges tokens that others send it
clients-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, as far as the access rules allow it
clients-grant-password = It asks people for their password itself
clients-grant-password-hint = password: it learns the passwords. Only for old programs that know no other way.
clients-up-scoping = An exchanged token may do more than the one before
clients-up-scoping-hint = Without it, the scopes of the token that was sent are the limit.
clients-introspection = It may ask what a token is worth
clients-introspection-hint = For services to which others send tokens (introspection).
clients-own-audience = Only about tokens that are meant for it
clients-own-audience-hint = It learns nothing of all others.
clients-rate = How many requests may it make in a minute?
clients-rate-hint = Empty: as all others here.

clients-part-tokens = Tokens
clients-access-life = How long do access tokens last?
clients-access-life-hint = Such as 1h. Empty: as all others here.
clients-refresh-life = How long does it keep its access?
clients-refresh-life-hint = The life of refresh tokens, such as 30d. Empty: as all others here.
clients-id-life = How long do ID tokens last?
clients-id-life-hint = Such as 10m. Empty: as all others here.
clients-device-life = How long does a code on a device wait for somebody?
clients-device-life-hint = Such as 10m. Empty: as all others here.
clients-reuse = It keeps the same refresh token
clients-reuse-hint = Otherwise it gets a new one each time, so that a stolen one is noticed.
clients-clear = New access tokens end the earlier ones
clients-clear-hint = As soon as it renews them.
clients-at-jwt = Access tokens have the form of RFC 9068
clients-at-jwt-hint = Their type is at+jwt, and they always name for whom they are.
clients-auth-time = ID tokens always say when somebody signed in
clients-auth-time-hint = As the claim auth_time.
clients-alg = What signs ID tokens?
clients-alg-hint = RS256 is what every application understands.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = How it proves who it is
clients-method = By what?
clients-method-hint = The application's own guide calls it token endpoint authentication.
clients-method-basic = A secret
clients-method-secret-jwt = A signature with its secret (client_secret_jwt)
clients-method-key = A signature with its own key (private_key_jwt)
clients-method-none = Nothing: it can keep no secret (none)
clients-keys = Its public keys
clients-keys-hint = Needed for a signature with its own key: PEM, or a JSON Web Key Set.
clients-pushes = It has to push its requests
clients-pushes-hint = It sends each request for a sign-in here itself, so that nobody can change it in the browser (PAR).
clients-signs = It has to sign its requests
clients-signs-hint = Requests for a sign-in count only if they are signed with one of its keys (JAR).
clients-dpop = Its tokens count only with its key
clients-dpop-hint = It signs a proof for each request (DPoP). Services that take its tokens have to check that.
clients-mtls = Its tokens count only with its certificate
clients-mtls-hint = It shows the same certificate wherever it uses a token. Services that take its tokens have to check that.
clients-keys-at = Or the address where it publishes them
clients-keys-at-hint = It begins with https://.

clients-users = { $count ->
    [0] Nobody uses it.
    [one] One person uses it.
   *[other] { $count } people use it.
}
clients-users-many = More than { $count } people use it.
clients-suspend = Suspend
clients-suspend-title = Suspend { $name }?
clients-suspend-text = Nobody can use it until you resume it. Then people can go on where they were.
clients-suspended-now = { $name } is suspended.
clients-resume = Resume
clients-resumed = { $name } can be used again.
clients-end-tokens = End its access
clients-end-tokens-title = End all access that { $name } has now?
clients-end-tokens-text = Whoever is signed in there signs in again, and programs that work for people stop until then. Nothing is deleted.
clients-tokens-ended = All access that { $name } had has ended.
clients-delete = Delete the application
clients-delete-title = Delete { $name }?
clients-delete-text = Nobody can sign in there any more. Its id, its secret and its settings go, and can't be brought back. To stop it for a while, suspend it.
clients-deleted = { $name } is deleted.
clients-secret-new = New secret
clients-secret-title = A new secret for { $name }?
clients-secret-text = The old one stops working at once: nobody can sign in there until the new one is in the application's settings.
clients-secret-submit = Make a new secret
clients-secret-of = The new secret of { $name }
clients-leaked = Somebody else may know the old one
clients-leaked-hint = Then all access that was given with it ends as well.
clients-no-secret = This application uses no secret.
clients-owner-added = { $name } looks after it now.
clients-owner-removed = They don't look after it any more.
clients-owner-unknown = Nobody has the user name or e-mail address “{ $text }”.
clients-owners-many = An application can have { $count } owners at the most. Remove one of them first.
clients-owner-has-many = This person has { $count } applications, which is the limit.
clients-owners-early = Applications can have owners once the cluster's upgrade is finalised.

client-page-page-suspended = Suspended since { $day }. Nobody can use it.
client-page-page-used = last used on { $day }
client-page-page-never = never used
client-page-page-registered = Somebody registered it for themselves.
client-page-page-ends = It goes on { $day } unless somebody uses it until then.
client-page-page-try = Try it
client-page-page-access = What it may do, as people read it
client-page-page-approved = It is approved for everybody: nobody is asked.
client-page-page-configuration = For its settings
client-page-page-secret = made on { $day }
client-page-page-lacks-secret = It has no secret yet, and can't sign anybody in without one.
client-page-page-addresses = People return to
client-page-page-owners = Who looks after it
client-page-page-owners-hint = Owners change its settings themselves, under “Your applications”.
client-page-page-remove-owner = Remove { $name }
client-page-page-add-owner = User name or e-mail address
client-page-page-add-owner-submit = Add
client-page-page-stop = Stop it
clients-saml = Website with SAML
clients-saml-new = Add an application that speaks SAML
clients-saml-ours = Our metadata, for the application
clients-saml-entity = Its entity id
clients-saml-created = The application is added. Now give it our metadata.
clients-saml-metadata = Its metadata
clients-saml-metadata-hint = Paste the XML that the application offers. It replaces the addresses and certificates that are known so far.
clients-saml-name = It knows people by
clients-saml-name-hint = The NameID in assertions. Choose one only if the application needs it.
clients-saml-asked = What it asks for
clients-saml-persistent = An id that never changes
clients-saml-transient = A new id in each session
clients-saml-email = The verified e-mail address
clients-saml-username = The user name
clients-saml-attributes = Attributes
clients-saml-attributes-hint = One a line, with its claim, such as memberOf=groups. Empty: uid, mail, displayName, givenName, sn and isMemberOf.
clients-saml-encrypt = Encrypt assertions
clients-saml-encrypt-hint = Then only the application can read them, not the browser that carries them.
client-page-page-owner-blocked = This owner can’t get tokens, so the client doesn’t get the scopes that its owners chose.
clients-owner-scope = Scopes limited by its owners
clients-owner-scope-hint = Separated by spaces. It gets these for itself only while every owner is active and may have them.
clients-locked-fields = Fields that its owners can’t change
clients-locked-fields-hint = One per line. Remove a line to unlock that field.
