# Client administration.
clients-add = Add an application
clients-search = Name, client ID or URL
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
clients-only-registered = Self-registered
clients-only-approved = No consent page
clients-count = { $count ->
    [0] No applications yet.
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
    [0] No application is self-registered.
    [one] 1 self-registered application
   *[other] { $count } self-registered applications
}
clients-count-approved = { $count ->
    [0] No application skips the consent page.
    [one] 1 application skips the consent page
   *[other] { $count } applications skip the consent page
}
clients-count-found = { $count ->
    [0] No application has this in its name, client ID or URLs.
    [one] 1 application found
   *[other] { $count } applications found
}
clients-too-many = More than { $number } applications
clients-name = Application
clients-what = Type
clients-where = Host
clients-used = Last used
clients-never = Never
clients-suspended = Suspended
clients-approved = No consent page
clients-website = Web application
clients-page = Single-page application
clients-program = Native application
clients-service = Service

clients-new = New application
clients-learns = User information that it receives
clients-learns-name = Full name and username
clients-learns-name-groups = Full name, username and groups
clients-learns-email = Email address
clients-learns-groups = Groups
clients-defaults = Asks for consent · requires PKCE · keeps its access for { $duration }
clients-create = Create application
clients-create-hint = Next, you get its credentials and settings to paste.
clients-created-title = Application created
clients-created = { $name } is ready
clients-created-before = This application was created before, and its secret was shown then. If it is lost, make a new one.

clients-save = Save changes
clients-saved = Saved.
clients-usual = Default
clients-wrong-span = Write a time such as 30m, 1h or 7d.
clients-wrong-number = Write a whole number.
clients-all-users = Skip the consent page
clients-all-users-hint = Only for applications that your organisation trusts. Native applications always ask.
clients-factor = Require multi-factor authentication
clients-factor-hint = Users without a second factor add one when they sign in. Tokens issued without one are not refreshed.
clients-role-audiences = Gets the roles of other clients
clients-role-audiences-hint = A token with one of these applications as its audience carries the user’s roles there. Enter * for all applications.
clients-stays = Allow offline access
clients-stays-hint = It gets a refresh token (offline_access).
clients-policy = Privacy policy URL
clients-policy-hint = Linked from the consent page.
clients-terms = Terms of service URL
clients-signed-out = Post-logout redirect URIs
clients-signed-out-hint = Where users may return after signing out. One per line.
clients-told = Back-channel logout URL
clients-told-hint = The application is notified here when a user signs out.
clients-max-age = Maximum authentication age
clients-max-age-hint = Such as 8h. Without it, an earlier sign-in is enough.

clients-part-access = Scopes and grant types
clients-scopes = Additional scopes
clients-scopes-hint = Scopes, one on each line, such as storage.read:/observations.
clients-grant-code = Authorization code grant
clients-grant-code-hint = Users sign in with a browser.
clients-grant-refresh = Refresh token grant
clients-grant-refresh-hint = The application renews its tokens.
clients-grant-device = Device code grant
clients-grant-device-hint = For programs without a browser.
clients-grant-itself = Client credentials grant
clients-grant-itself-hint = The application gets tokens for itself.
clients-grant-exchange = Token exchange
clients-grant-exchange-hint = As far as the exchange policies allow.
clients-grant-password = Password grant
clients-grant-password-hint = The application sees users’ passwords. Only for legacy software that supports no other grant.
clients-up-scoping = Allow more scopes in an exchange
clients-up-scoping-hint = Without it, the scopes of the token that was sent are the limit.
clients-introspection = Allow token introspection
clients-introspection-hint = For services to which others send tokens (introspection).
clients-own-audience = Introspect only tokens for its own audience
clients-own-audience-hint = All other tokens are reported as inactive.
clients-staleness = Maximum age of data for introspection and decisions
clients-staleness-hint = For applications at a distant site, such as 30s and at most 5m. A revoked token can be accepted for that long. If empty, the data is always current.
clients-rate = Requests per minute
clients-rate-hint = Leave empty for the default.

clients-part-tokens = Token settings
clients-access-life = Access token lifetime
clients-refresh-life = Refresh token lifetime
clients-id-life = ID token lifetime
clients-device-life = Device code lifetime
clients-reuse = Reuse refresh tokens
clients-reuse-hint = Otherwise it gets a new one each time, so that a stolen one is noticed.
clients-clear = Revoke earlier access tokens on refresh
clients-clear-hint = Only the newest access token stays valid.
clients-at-jwt = Issue access tokens in the RFC 9068 format
clients-at-jwt-hint = They have the type at+jwt and always include an audience.
clients-auth-time = Always include the sign-in time in ID tokens
clients-auth-time-hint = As the claim auth_time.
clients-alg = ID token signature algorithm
clients-alg-hint = RS256 is what every application understands.
clients-alg-rs = RS256
clients-alg-es = ES256
clients-alg-ps = PS256

clients-part-proof = Client authentication
clients-method = Authentication method
clients-method-hint = Also called the token endpoint authentication method.
clients-method-basic = Client secret
clients-method-secret-jwt = A signature with its secret (client_secret_jwt)
clients-method-key = A signature with its own key (private_key_jwt)
clients-method-none = None (public client)
clients-keys = Public keys
clients-keys-hint = Needed if the application signs with its own key. Paste PEM or a JSON Web Key Set.
clients-pushes = Require pushed authorization requests
clients-pushes-hint = The application sends its requests directly (PAR), so they can’t be altered in the browser.
clients-signs = Require signed request objects
clients-signs-hint = Authorization requests must be signed with one of the application’s keys (JAR).
clients-dpop = Bind tokens to a key (DPoP)
clients-dpop-hint = The application signs a proof for each request. Services that accept its tokens must verify it.
clients-mtls = Bind tokens to a certificate (mTLS)
clients-mtls-hint = The application presents its certificate with each token. Services that accept its tokens must verify it.
clients-keys-at = JWKS URL
clients-keys-at-hint = It begins with https://.

clients-users = { $count ->
    [0] Nobody uses it.
    [one] One person uses it.
   *[other] { $count } people use it.
}
clients-users-many = More than { $count } people use it.
clients-suspend = Suspend
clients-suspend-title = Suspend { $name }?
clients-suspend-text = Stops sign-ins and tokens until you resume it.
clients-suspended-now = { $name } is suspended.
clients-resume = Resume
clients-resumed = { $name } can be used again.
clients-end-tokens = Revoke all tokens
clients-end-tokens-title = Revoke all tokens of { $name }?
clients-end-tokens-text = Its users have to sign in again, and jobs that run for them stop until then.
clients-tokens-ended = All tokens of { $name } are revoked.
clients-delete = Delete application
clients-delete-title = Delete { $name }?
clients-delete-text = Removes its settings, secrets, roles, claims and policies. This can’t be undone.
clients-deleted = { $name } is deleted.
clients-secret-new = New secret
clients-secret-title = A new secret for { $name }?
clients-secret-text = Once the old secret stops working, sign-ins fail until the application has the new one.
clients-secret-submit = Generate secret
clients-secret-of = The new secret of { $name }
clients-leaked = The old secret may have leaked
clients-leaked-hint = Revokes it immediately, together with all of the application’s tokens.
clients-no-secret = This application uses no secret.
clients-owner-added = { $name } is now an owner.
clients-owner-removed = The owner is removed.
clients-owner-unknown = No user has the username or email address “{ $text }”.
clients-owners-many = An application can have { $count } owners at the most. Remove one of them first.
clients-owner-has-many = This person has { $count } applications, which is the limit.
clients-owners-early = Applications can have owners once the cluster's upgrade is finalised.

client-page-page-suspended = Suspended since { $day }. Nobody can use it.
client-page-page-used = Last used on { $day }.
client-page-page-never = No use recorded yet.
client-page-page-registered = It was registered dynamically.
client-page-page-ends = It will be deleted on { $day } unless it is used before then.
client-page-page-access = Permissions, as users see them
client-page-page-approved = Users are not asked for consent.
client-page-page-lacks-secret = It has no secret yet, and can't sign anybody in without one.
client-page-page-owners = Owners
client-page-page-owners-hint = Owners can change its settings from their own account.
client-page-page-remove-owner = Remove { $name }
client-page-page-add-owner = New owner
client-page-page-add-owner-submit = Add
client-page-page-stop = Danger zone
clients-saml = SAML application
clients-saml-new = Add a SAML application
clients-saml-ours = Identity provider metadata
clients-saml-entity = Service provider entity ID
clients-saml-created = The application is added. Now give it our metadata.
clients-saml-metadata = Service provider metadata
clients-saml-metadata-new-hint = If the application has no metadata URL, paste its metadata XML here.
clients-saml-metadata-hint = Paste the application’s metadata XML, which defines its endpoints and certificates. If you leave it empty, an existing application keeps its metadata.
clients-saml-name = NameID format
clients-saml-name-hint = The NameID in assertions. Choose one only if the application needs it.
clients-saml-asked = As requested
clients-saml-persistent = Persistent
clients-saml-transient = Transient
clients-saml-email = Verified email address
clients-saml-username = Username
clients-saml-attributes = Attributes
clients-saml-attributes-hint = One attribute=claim pair per line, such as memberOf=groups. Leave it empty to send uid, mail, displayName, givenName, sn, isMemberOf, eduPersonEntitlement and eduPersonAssurance.
clients-saml-encrypt = Encrypt assertions
clients-saml-encrypt-hint = Then only the application can read them, not the browser that carries them.
clients-saml-minimum = Treat a request for a password as a minimum
clients-saml-minimum-hint = Many applications ask for a password sign-in by default. This also admits users who signed in another way, such as with a passkey.
client-page-page-owner-blocked = This owner can’t get tokens, so the client doesn’t get the scopes that its owners chose.
clients-owner-scope = Scopes limited by its owners
clients-owner-scope-hint = Separated by spaces. It gets these for itself only while every owner is active and may have them.
clients-locked-fields = Fields that its owners can’t change
clients-locked-fields-hint = One per line. Remove a line to unlock that field.
clients-saml-metadata-url = Metadata URL
clients-saml-metadata-url-hint = The metadata is fetched from here every hour, and replaces any that you paste.
clients-saml-entity-hint = This and the next field are for an application that has no metadata.
clients-saml-acs = Assertion consumer service (ACS) URL
clients-saml-certificate = Signing certificate (PEM)
clients-saml-sha256 = SHA-256 fingerprint
clients-saml-sha1 = SHA-1 fingerprint
clients-saml-certificate-expires = The application’s SAML certificate expires on { $day }.
clients-saml-refresh-failed = The metadata could not be refreshed, so the last version is in use: { $reason }
clients-saml-unknown-claim = An attribute is never sent, because there is no claim named { $claim }.
clients-saml-suggested-claim = Map a claim such as { $claim } instead.
clients-saml-missing-scope = An attribute is never sent, because the application lacks the scope { $scope }.
clients-saml-custom-uris = The redirect URIs differ from the metadata, and are replaced when that changes.
