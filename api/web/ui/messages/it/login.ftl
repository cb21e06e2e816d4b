# The sign-in and sign-out pages.
login-title = Accedi
login-for = per proseguire verso { $client }
login-username = Nome utente o indirizzo e-mail
login-password = Password
login-submit = Accedi
login-or-password = oppure con una password
login-or-provider = oppure con il suo istituto
login-rejected = Il nome utente o la password non sono corretti, oppure l’account non può essere usato.
login-signed-out = La sessione è terminata.
login-password-set-step = La password è impostata. Completi questo passaggio per proseguire con l’accesso.
login-restart = Torna all’accesso
login-password-set = La password è impostata. Ora può usarla per accedere.
login-again = Acceda di nuovo prima di modificare i Suoi modi di accesso.
login-over = L’accesso ha richiesto troppo tempo o è terminato. Ricominci.
login-need-username = Inserisca il nome utente o l’indirizzo e-mail.
login-need-password = Inserisca la password.
login-forgot = Password dimenticata? Chieda un link a { $contact }.
login-forgot-general = Password dimenticata? Chieda un link a un amministratore di { $organisation }.
login-no-account = Non ha ancora un account?
login-register = Richiedi un account

login-choose-title = Scelga la Sua password
login-choose-text = La password dell’account { $user } presso { $organisation } è provvisoria. Ne scelga una che nessun altro conosce e prosegua.

logout-title = Esci
logout-ask = Vuole chiudere la sessione presso { $organisation }?
logout-from = { $client } chiede di chiudere la Sua sessione.
logout-redirect-rejected = Non tornerà all’applicazione, perché il suo indirizzo di ritorno (post_logout_redirect_uri) è stato rifiutato. Avvisi chi la gestisce.
logout-submit = Esci
logout-stay = Mantieni la sessione
login-organisation = Continua con la mia organizzazione
login-organisation-hint = In questo caso inserisca solo l’indirizzo e-mail.
login-no-organisation = Scrivi il tuo indirizzo e-mail presso un’organizzazione collegata qui.
