# Navigation and layout for signed-in users.
menu = Menu
menu-skip = Vai al contenuto
menu-home = Home
menu-account = Il Suo account
menu-own-groups = I Suoi gruppi
menu-own-applications = Le Sue applicazioni
menu-overview = Panoramica
menu-requests = Richieste
menu-users = Utenti
menu-groups = Gruppi
menu-applications = Applicazioni
menu-access = Criteri
menu-history = Registro di audit
menu-settings = Impostazioni
menu-search = Cerca utenti, gruppi e applicazioni
menu-search-submit = Cerca

outcome-undo = Annulla

question-back = Indietro

kept-title = La Sua sessione è terminata
kept-text = Non è stato ancora salvato nulla. Ciò che ha scritto è ancora qui. Prima acceda, poi torni a questa scheda.
kept-too-long = Non è stato salvato nulla e il testo era troppo lungo per essere conservato. Acceda e lo inserisca di nuovo.
kept-login = Accedi in una nuova scheda
kept-on = Torna al modulo

paging-places = { $first }–{ $last } di { $total }
paging-pages = Pagine di questo elenco
paging-before = Indietro
paging-next = Avanti
paging-rows = { $count } righe
paging-csv = Scarica in formato CSV

# Thousands separator.
number-separator = .

field-more = Altre impostazioni
field-clash = Nel frattempo qualcun altro ha scritto qui “{ $theirs }”. Salvi di nuovo per sostituirlo.
menu-administration = Amministrazione
menu-profile = Profilo
menu-security = Sicurezza
menu-tokens = Token
menu-certificates = Certificati
menu-aup = Condizioni d’uso
menu-identity-sources = Fonti di identità
menu-voms = VOMS
menu-webhooks = Webhook
menu-reports = Rapporti
menu-cluster = Cluster
menu-heading-account = Account
menu-heading-directory = Directory
menu-heading-access = Accesso
menu-heading-operations = Gestione
menu-pending = in attesa
outcome-dismiss = Chiudi
menu-failing = in errore
