# The form in which users edit their own profile.
profile-title = I Suoi dati
profile-text = { $organisation } Le permette di modificare questi dati. Le applicazioni che usa possono mostrarli.
profile-save = Salva
profile-changed = Nel frattempo qualcun altro ha scritto “{ $value }”. Qui c’è ciò che ha scritto Lei: lo salvi di nuovo o lo corregga.
profile-attribute-locked = Una regola di accesso dipende da questo valore. Solo un amministratore può modificarlo.
profile-again = Nel frattempo qualcun altro ha modificato il Suo account. Ricontrolli i dati e li salvi di nuovo.
profile-missing-title = Ancora una cosa
profile-missing-text = { $organisation } ha bisogno di questi dati. Poi potrà proseguire.
profile-resume = Salva e continua
account-profile = Modifica i Suoi dati
account-done-profile = I Suoi dati sono stati salvati.
