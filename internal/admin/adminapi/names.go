package adminapi

// MaxNames is the maximum number of ids in one GET /names.
const MaxNames = 100

// Name is the present name of an object.
type Name struct {
	ID   string `json:"id" doc:"as in the request"`
	Name string `json:"name" doc:"as requests accept it: a name, an address, group:NAME or a distinguished name"`
}
