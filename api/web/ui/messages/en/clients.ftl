# The applications of an organisation.
applications-add = Add an application
applications-search = Name, id or address
applications-filter = Which applications
applications-all = All
applications-only-suspended = Suspended
applications-only-unused = Unused for 90 days
applications-only-registered = Registered by people
applications-only-approved = Approved for everybody
applications-count = { $count ->
    [0] No application yet.
    [one] 1 application
   *[other] { $count } applications
}
applications-count-suspended = { $count ->
    [0] No application is suspended.
    [one] 1 suspended application
   *[other] { $count } suspended applications
}
applications-count-unused = { $count ->
    [0] Every application was used in the last 90 days.
    [one] 1 application was not used for 90 days
   *[other] { $count } applications were not used for 90 days
}
applications-count-registered = { $count ->
    [0] Nobody registered an application.
    [one] 1 application that somebody registered
   *[other] { $count } applications that people registered
}
applications-count-approved = { $count ->
    [0] No application is approved for everybody.
    [one] 1 application is approved for everybody
   *[other] { $count } applications are approved for everybody
}
applications-count-found = { $count ->
    [0] No application has this in its name, id or address.
    [one] 1 application found
   *[other] { $count } applications found
}
applications-too-many = There are more applications than this page can look through. The administration API lists them all.
applications-name = Application
applications-what = What it is
applications-where = Where
applications-used = Last used
applications-never = never
applications-suspended = suspended
applications-approved = approved for everybody
applications-website = Website
applications-page = Page in the browser
applications-program = Program
applications-service = Service

applications-new = New application
applications-learns = What may it learn about them?
applications-learns-name = Name
applications-learns-name-groups = Name and groups
applications-learns-email = E-mail address
applications-learns-groups = Groups
applications-defaults = Asks people before it learns anything · keeps its access for { $span } · no access to data
applications-create = Create application
applications-create-hint = Then you get its id and its secret to copy.
applications-made-title = Application created
applications-made = { $name } can be used now
applications-made-before = This application was created before, and its secret was shown then. If it is lost, make a new one.
applications-next-website = Put the id and the secret into the website's settings. It finds everything else at { $discovery }
applications-next-page = Put the id into the page's settings; it needs no secret. It finds everything else at { $discovery }
applications-next-program = Put the id into the program's settings; it needs no secret. It finds everything else at { $discovery }
applications-next-service = The service gets its tokens with the id and the secret. It finds everything else at { $discovery }

applications-change = Change
applications-save = Save
applications-saved = Saved.
applications-usual = As usual
applications-wrong-span = Write a time such as 30m, 1h or 7d.
applications-wrong-number = Write a whole number.
applications-everybody = Approved for everybody
applications-everybody-hint = Nobody is asked before it learns this. Only for what your organisation vouches for; programs on people's own computers go on asking.
applications-factor = Requires a second factor
applications-factor-hint = People who have none add one when they sign in to it. Access that it got without one is not renewed.
applications-role-audiences = Gets the roles of other clients
applications-role-audiences-hint = One client ID per line, or * for all. A token with such a client as its audience carries the user’s roles there.
applications-stays = It keeps its access while people are away
applications-stays-hint = It gets a refresh token (offline_access).
applications-policy = Its privacy policy
applications-policy-hint = People find the link when it asks them for access.
applications-terms = Its terms of service
applications-terms-hint = People find the link when it asks them for access.
applications-signed-out = Where may people go after signing out?
applications-signed-out-hint = The application's own guide calls it post-logout redirect URI. Write one on each line.
applications-told = Where it is told that somebody signed out
applications-told-hint = Its https address for back-channel logout, if it has one.
applications-max-age = After which time do people sign in again?
applications-max-age-hint = Such as 8h. Without it, an earlier sign-in is enough.

applications-part-access = Permissions
applications-scopes = What else may it ask for?
applications-scopes-hint = Scopes, one on each line, such as storage.read:/observations.
applications-grant-code = People sign in to it in a browser
applications-grant-code-hint = authorization_code
applications-grant-refresh = It renews its tokens
applications-grant-refresh-hint = refresh_token
applications-grant-device = People sign in by a code that it shows
applications-grant-device-hint = urn:ietf:params:oauth:grant-type:device_code, for programs without a browser
applications-grant-itself = It gets tokens for itself
applications-grant-itself-hint = client_credentials
applications-grant-exchange = It exchanges tokens that others send it
applications-grant-exchange-hint = urn:ietf:params:oauth:grant-type:token-exchange, as far as the access rules allow it
applications-grant-password = It asks people for their password itself
applications-grant-password-hint = password: it learns the passwords. Only for old programs that know no other way.
applications-up-scoping = An exchanged token may do more than the one before
applications-up-scoping-hint = Without it, the scopes of the token that was sent are the limit.
applications-introspection = It may ask what a token is worth
applications-introspection-hint = For services to which others send tokens (introspection).
applications-own-audience = Only about tokens that are meant for it
applications-own-audience-hint = It learns nothing of all others.
applications-rate = How many requests may it make in a minute?
applications-rate-hint = Empty: as all others here.

applications-part-tokens = Tokens
applications-access-life = How long do access tokens last?
applications-access-life-hint = Such as 1h. Empty: as all others here.
applications-refresh-life = How long does it keep its access?
applications-refresh-life-hint = The life of refresh tokens, such as 30d. Empty: as all others here.
applications-id-life = How long do ID tokens last?
applications-id-life-hint = Such as 10m. Empty: as all others here.
applications-device-life = How long does a code on a device wait for somebody?
applications-device-life-hint = Such as 10m. Empty: as all others here.
applications-reuse = It keeps the same refresh token
applications-reuse-hint = Otherwise it gets a new one each time, so that a stolen one is noticed.
applications-clear = New access tokens end the earlier ones
applications-clear-hint = As soon as it renews them.
applications-at-jwt = Access tokens have the form of RFC 9068
applications-at-jwt-hint = Their type is at+jwt, and they always name for whom they are.
applications-auth-time = ID tokens always say when somebody signed in
applications-auth-time-hint = As the claim auth_time.
applications-alg = What signs ID tokens?
applications-alg-hint = RS256 is what every application understands.
applications-alg-rs = RS256
applications-alg-es = ES256
applications-alg-ps = PS256

applications-part-proof = How it proves who it is
applications-method = By what?
applications-method-hint = The application's own guide calls it token endpoint authentication.
applications-method-basic = A secret
applications-method-secret-jwt = A signature with its secret (client_secret_jwt)
applications-method-key = A signature with its own key (private_key_jwt)
applications-method-none = Nothing: it can keep no secret (none)
applications-keys = Its public keys
applications-keys-hint = Needed for a signature with its own key: PEM, or a JSON Web Key Set.
applications-pushes = It has to push its requests
applications-pushes-hint = It sends each request for a sign-in here itself, so that nobody can change it in the browser (PAR).
applications-signs = It has to sign its requests
applications-signs-hint = Requests for a sign-in count only if they are signed with one of its keys (JAR).
applications-dpop = Its tokens count only with its key
applications-dpop-hint = It signs a proof for each request (DPoP). Services that take its tokens have to check that.
applications-mtls = Its tokens count only with its certificate
applications-mtls-hint = It shows the same certificate wherever it uses a token. Services that take its tokens have to check that.
applications-keys-at = Or the address where it publishes them
applications-keys-at-hint = It begins with https://.

applications-users = { $count ->
    [0] Nobody uses it.
    [one] One person uses it.
   *[other] { $count } people use it.
}
applications-users-many = More than { $count } people use it.
applications-suspend = Suspend
applications-suspend-title = Suspend { $name }?
applications-suspend-words = Nobody can use it until you resume it. Then people can go on where they were.
applications-suspended-now = { $name } is suspended.
applications-resume = Resume
applications-resumed = { $name } can be used again.
applications-end-tokens = End its access
applications-end-tokens-title = End all access that { $name } has now?
applications-end-tokens-words = Whoever is signed in there signs in again, and programs that work for people stop until then. Nothing is deleted.
applications-tokens-ended = All access that { $name } had has ended.
applications-delete = Delete the application
applications-delete-title = Delete { $name }?
applications-delete-words = Nobody can sign in there any more. Its id, its secret and its settings go, and can't be brought back. To stop it for a while, suspend it.
applications-deleted = { $name } is deleted.
applications-secret-new = New secret
applications-secret-title = A new secret for { $name }?
applications-secret-words = The old one stops working at once: nobody can sign in there until the new one is in the application's settings.
applications-secret-submit = Make a new secret
applications-secret-of = The new secret of { $name }
applications-leaked = Somebody else may know the old one
applications-leaked-hint = Then all access that was given with it ends as well.
applications-no-secret = This application uses no secret.
applications-owner-added = { $name } looks after it now.
applications-owner-removed = They don't look after it any more.
applications-owner-unknown = Nobody has the user name or e-mail address “{ $text }”.
applications-owners-many = An application can have { $count } owners at the most. Remove one of them first.
applications-owner-has-many = This person has { $count } applications, which is the limit.
applications-owners-early = Applications can have owners once the cluster's upgrade is finalised.

application-page-suspended = Suspended since { $day }. Nobody can use it.
application-page-used = last used on { $day }
application-page-never = never used
application-page-registered = Somebody registered it for themselves.
application-page-ends = It goes on { $day } unless somebody uses it until then.
application-page-try = Try it
application-page-access = What it may do, as people read it
application-page-approved = It is approved for everybody: nobody is asked.
application-page-configuration = For its settings
application-page-secret = made on { $day }
application-page-lacks-secret = It has no secret yet, and can't sign anybody in without one.
application-page-addresses = People return to
application-page-owners = Who looks after it
application-page-owners-hint = Owners change its settings themselves, under “Your applications”.
application-page-remove-owner = Remove { $name }
application-page-add-owner = User name or e-mail address
application-page-add-owner-submit = Add
application-page-stop = Stop it
applications-saml = Website with SAML
applications-saml-new = Add an application that speaks SAML
applications-saml-ours = Our metadata, for the application
applications-saml-entity = Its entity id
applications-saml-made = The application is added. Now give it our metadata.
applications-saml-metadata = Its metadata
applications-saml-metadata-hint = Paste the XML that the application offers. It replaces the addresses and certificates that are known so far.
applications-saml-name = It knows people by
applications-saml-name-hint = The NameID in assertions. Choose one only if the application needs it.
applications-saml-asked = What it asks for
applications-saml-persistent = An id that never changes
applications-saml-transient = A new id in each session
applications-saml-email = The verified e-mail address
applications-saml-username = The user name
applications-saml-attributes = Attributes
applications-saml-attributes-hint = One a line, with its claim, such as memberOf=groups. Empty: uid, mail, displayName, givenName, sn and isMemberOf.
applications-saml-encrypt = Encrypt assertions
applications-saml-encrypt-hint = Then only the application can read them, not the browser that carries them.
application-page-owner-blocked = This owner can’t get tokens, so the client doesn’t get the scopes that its owners chose.
applications-owner-scope = Scopes limited by its owners
applications-owner-scope-hint = Separated by spaces. It gets these for itself only while every owner is active and may have them.
applications-locked-fields = Fields that its owners can’t change
applications-locked-fields-hint = One per line. Remove a line to unlock that field.
